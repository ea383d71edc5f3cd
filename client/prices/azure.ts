import { z } from 'zod';
import type { PriceRow } from '../../src/kubernetes/settings.ts';
import { formatMoney, money } from '../../src/model/decimal.ts';
import { type Machine, type Provider, pages, unanimous } from './provider.ts';

const Item = z.object({
  armSkuName: z.string(),
  skuName: z.string(),
  productName: z.string(),
  retailPrice: z.number(),
  type: z.string(),
  unitOfMeasure: z.string(),
  effectiveStartDate: z.string().default(''),
});
type Item = z.infer<typeof Item>;
const Page = z.object({ Items: z.array(Item), NextPageLink: z.string().nullish() });

/** The Retail Prices API. It needs no credentials. */
export const azure: Provider = async (machines, { url }) => {
  const items: Item[] = [];
  for (const type of new Set(machines.map(({ instanceType }) => instanceType)))
    items.push(...(await itemsOf(url, machines[0].region, type)));
  return machines.map((machine) => currentPrice(items, machine));
};

/** The on-demand and spot prices of all sizes in a region. */
export async function azureRegionPrices(
  url: string,
  region: string,
  systems: readonly string[],
): Promise<PriceRow[]> {
  const bySize = Map.groupBy(await itemsOf(url, region), ({ armSkuName }) => armSkuName);
  return [...bySize].flatMap(([instanceType, items]) =>
    systems.flatMap((os) =>
      ['on-demand', 'spot'].flatMap((capacityType) => {
        const pricePerHour = currentPrice(items, { instanceType, os, capacityType });
        return pricePerHour === undefined ? [] : { instanceType, region, os, capacityType, pricePerHour };
      }),
    ),
  );
}

async function itemsOf(url: string, region: string, size?: string): Promise<Item[]> {
  const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;
  const filter = `serviceName eq 'Virtual Machines' and priceType eq 'Consumption' and armRegionName eq ${quoted(region)}${size === undefined ? '' : ` and armSkuName eq ${quoted(size)}`}`;
  const first = new URL(`${url}/api/retail/prices?$filter=${encodeURIComponent(filter)}`);
  const items: Item[] = [];
  for await (const page of pages(first, Page.parse, ({ NextPageLink }) =>
    NextPageLink ? new URL(NextPageLink) : undefined,
  ))
    items.push(...page.Items);
  return items;
}

type Meter = Pick<Machine, 'instanceType' | 'os' | 'capacityType'>;

function currentPrice(items: readonly Item[], meter: Meter): string | undefined {
  const now = new Date().toISOString();
  const own = items.filter((item) => matches(item, meter) && item.effectiveStartDate <= now);
  const latest = own
    .map(({ effectiveStartDate }) => effectiveStartDate)
    .sort()
    .at(-1);
  return unanimous(
    own
      .filter((item) => item.effectiveStartDate === latest)
      .map(({ retailPrice }) => formatMoney(money(retailPrice.toFixed(9)))),
  );
}

function matches(item: Item, { instanceType, os, capacityType }: Meter): boolean {
  return (
    item.armSkuName.toLowerCase() === instanceType.toLowerCase() &&
    item.type === 'Consumption' &&
    item.unitOfMeasure === '1 Hour' &&
    item.retailPrice > 0 &&
    !/Low Priority|Cloud ?Services/i.test(`${item.skuName} ${item.productName}`) &&
    /Windows/.test(item.productName) === (os === 'windows') &&
    (/Spot/.test(item.skuName) ? 'spot' : 'on-demand') === capacityType
  );
}
