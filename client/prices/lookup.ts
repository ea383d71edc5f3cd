import { createHash } from 'node:crypto';
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { recordAt } from '../../src/input/record.ts';
import type { ClusterNode } from '../../src/kubernetes/nodes/node.ts';
import { Amount } from '../../src/model/values/amounts.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { aws } from './aws.ts';
import { azure } from './azure.ts';
import { google } from './google.ts';
import type { Machine } from './provider.ts';

const CLOUDS = {
  aws: {
    provider: aws,
    url: 'https://pricing.us-east-1.amazonaws.com',
    scheme: 'aws:',
    type: /^[a-z][a-z\d-]*\.(nano|micro|small|medium|\d*x?large|metal.*)$/,
  },
  azure: { provider: azure, url: 'https://prices.azure.com', scheme: 'azure:', type: /^standard_/i },
  google: {
    provider: google,
    url: 'https://cloudbilling.googleapis.com',
    scheme: 'gce:',
    type: /^([a-z]\d[a-z]?-)?(standard|high|custom|micro|small|medium)/,
  },
};
export type Cloud = keyof typeof CLOUDS;

const CACHE_MS = 24 * 3_600_000;
const Cached = z.array(Amount.nullable());

export interface LookupOptions {
  readonly url: string | undefined;
  readonly offline: boolean;
  readonly refresh: boolean;
  readonly env: Terminal['env'];
}

/** By the provider ID or, in a dump without one, by the name of the instance type. */
export function cloudOf({ object, instanceType = '' }: ClusterNode): Cloud | undefined {
  const id = recordAt(object.claimed.raw, 'spec')['providerID'];
  return (Object.keys(CLOUDS) as Cloud[]).find((cloud) =>
    id ? String(id).startsWith(CLOUDS[cloud].scheme) : CLOUDS[cloud].type.test(instanceType),
  );
}

/** List prices for machines of one region; null where unknown. A failure is a warning. */
export async function lookUp(
  cloud: Cloud,
  machines: readonly Machine[],
  options: LookupOptions,
  warn: (text: string) => void,
): Promise<(string | null)[]> {
  const { env, offline, refresh } = options;
  const url = (options.url ?? CLOUDS[cloud].url).replace(/\/$/, '');
  const key = JSON.stringify([
    url,
    machines.map(({ instanceType, region, os, capacityType }) => [instanceType, region, os, capacityType]),
  ]);
  const file = join(
    env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'),
    'restow',
    `prices-${createHash('sha256').update(key).digest('hex').slice(0, 16)}.json`,
  );
  const cached = await readCache(file).catch(() => undefined);
  if (cached && !refresh && Date.now() - cached.time.getTime() < CACHE_MS) return cached.prices;
  const title = `${cloud} ${machines[0].region}`;
  if (!offline)
    try {
      const prices = (await CLOUDS[cloud].provider(machines, { url, apiKey: env['GOOGLE_API_KEY'] })).map(
        (price) => price ?? null,
      );
      await mkdir(dirname(file), { recursive: true })
        .then(() => writeFile(file, JSON.stringify(prices)))
        .catch((error: Error) => warn(`Prices were not cached: ${error.message}`));
      return prices;
    } catch (error) {
      warn(
        `No prices from ${title}: ${error instanceof z.ZodError ? 'the response has an unknown format' : (error as Error).message}`,
      );
    }
  if (cached) warn(`Using prices for ${title} cached on ${cached.time.toISOString().slice(0, 10)}.`);
  return cached?.prices ?? machines.map(() => null);
}

async function readCache(file: string): Promise<{ time: Date; prices: (string | null)[] }> {
  return { time: (await stat(file)).mtime, prices: Cached.parse(JSON.parse(await readFile(file, 'utf8'))) };
}
