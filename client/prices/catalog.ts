/** All instance types of a region with their current prices, from sources that need no credentials. */

import { z } from 'zod';
import { decodeStream, decompressed } from '../../src/input/bytes.ts';
import { builtInType } from '../../src/kubernetes/machines/built-in.ts';
import type { Cloud } from '../../src/kubernetes/machines/machine-type.ts';
import { folded, specialKindOf } from '../../src/kubernetes/machines/names.ts';
import { AWS_REGIONS } from '../../src/kubernetes/machines/regions.ts';
import { PriceRow, type PriceRow as Row } from '../../src/kubernetes/settings.ts';
import { formatMoney, money } from '../../src/model/decimal.ts';
import { byName } from '../../src/model/snapshot/placement.ts';
import { parsePrices } from '../../src/prices/parse.ts';
import { azureRegionPrices } from './azure.ts';
import { cached, type LookupOptions } from './cache.ts';
import { download } from './provider.ts';
import { SOURCES } from './sources.ts';

const MAX_CHARACTERS = 400 * 2 ** 20;

export interface Region {
  readonly cloud: Cloud;
  readonly region: string;
  /** The operating systems that run there. */
  readonly systems: readonly string[];
}

/** The rows of a catalog; none if the region's prices could not be read, which is a warning. */
export async function regionCatalog(
  place: Region,
  options: LookupOptions,
  warn: (text: string) => void,
): Promise<Row[]> {
  const { cloud, region, systems } = place;
  const address = (source: keyof typeof SOURCES): string =>
    options.url === undefined
      ? SOURCES[source]
      : SOURCES[source].replace(/^https:\/\/[^/]+/, () => `${options.url}`.replace(/\/$/, ''));
  const load = async (url: string, fetch = (): Promise<Row[]> => priceList(url)): Promise<Row[]> => {
    const title = `${new URL(url).host} (${cloud} ${region})`;
    return (
      (await cached(
        { title, key: ['catalog', url, region, systems], schema: z.array(PriceRow), fetch },
        options,
        warn,
      )) ?? []
    );
  };
  const rows: Row[] = [];
  if (cloud === 'google') rows.push(...(await load(address('google'))));
  else if (cloud === 'azure') {
    const url = address('azurePrices');
    rows.push(...(await load(url, () => azureRegionPrices(url, region, systems))));
    if (rows.length > 0)
      rows.push(...(await load(address('azureSizes'))).map(({ pricePerHour: _, ...size }) => size));
  } else if (Object.hasOwn(AWS_REGIONS, region)) {
    for (const os of systems) {
      const path = `${encodeURIComponent(AWS_REGIONS[region])}/${os === 'windows' ? 'Windows' : 'Linux'}/index.json`;
      rows.push(...(await load(`${address('awsOnDemand')}/${path}`)));
    }
    if (rows.length > 0) rows.push(...(await load(address('awsSpot'))).map(inAverageZone));
  } else warn(`The AWS region ${region} is unknown.`);
  const catalog = joined(rows, place);
  if (rows.length > 0 && catalog.length === 0) warn(`The price list has nothing for ${cloud} ${region}.`);
  return catalog;
}

/**
 * AWS's feed has the price of the region's cheapest zone. In a sample of SkyPilot's catalog, which has every zone,
 * the average zone cost 9 % more.
 */
function inAverageZone(row: Row): Row {
  return { ...row, pricePerHour: formatMoney((money(row.pricePerHour ?? 0) * 109n) / 100n) };
}

function priceList(url: string): Promise<Row[]> {
  const text = download(new URL(url), async ({ body }) => {
    let all = '';
    // AWS serves its feed as a gzip file.
    for await (const chunk of body ? decodeStream(decompressed(body)) : []) {
      all += chunk;
      if (all.length > MAX_CHARACTERS) break;
    }
    return all;
  });
  return text.then((all) => {
    const { prices = [] } = parsePrices(all, () => {});
    if (prices.length === 0) throw new Error('the response lists no instance types');
    return [...prices];
  });
}

/** The region's prices, each with its type's size. Types of unknown size are left out. */
function joined(rows: readonly Row[], { region, systems }: Region): Row[] {
  const sizes = new Map(
    rows.filter(({ cpu, memory }) => cpu && memory).map((row) => [folded(row.instanceType), row]),
  );
  const order = (row: Row): string => `${row.instanceType} ${row.os} ${row.capacityType}`;
  return rows
    .filter((row) => row.region === region && systems.includes(row.os ?? 'linux'))
    .flatMap(({ instanceType, os, capacityType = 'on-demand', pricePerHour }): Row[] => {
      const known = builtInType(instanceType);
      const {
        cpu = known?.cpu,
        memory = known && `${known.memoryGi}Gi`,
        gpu = known?.gpus,
      } = sizes.get(folded(instanceType)) ?? {};
      if (pricePerHour === undefined || cpu === undefined || memory === undefined) return [];
      const isSpecial = capacityType === 'spot' || specialKindOf(instanceType, Number(gpu) > 0);
      return [
        {
          instanceType,
          region,
          os,
          capacityType,
          cpu,
          memory,
          ...(Number(gpu) > 0 && { gpu }),
          pricePerHour: formatMoney(money(pricePerHour)),
          ...(isSpecial && { offer: 'on-request' }),
        },
      ];
    })
    .sort((a, b) => byName(order(a), order(b)));
}
