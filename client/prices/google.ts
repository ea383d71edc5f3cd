import { z } from 'zod';
import { formatMoney, money } from '../../src/model/decimal.ts';
import { type Machine, type Provider, pages, unanimous } from './provider.ts';

const COMPUTE_ENGINE = '6F81-5844-456A';

const Rate = z.object({
  unitPrice: z.object({ units: z.coerce.bigint().default(0n), nanos: z.int().default(0) }),
});
const Sku = z.object({
  description: z.string(),
  category: z.object({ usageType: z.string() }),
  serviceRegions: z.array(z.string()).default([]),
  pricingInfo: z
    .array(z.object({ pricingExpression: z.object({ tieredRates: z.array(Rate).default([]) }) }))
    .default([]),
});
type Sku = z.infer<typeof Sku>;
const Page = z.object({ skus: z.array(Sku).default([]), nextPageToken: z.string().optional() });

/** GiB per vCPU of the standard, highmem and highcpu types. */
const MEMORY: Readonly<Record<string, readonly number[]>> = {
  n1: [3.75, 6.5, 0.9],
  e2: [4, 8, 1],
  n2: [4, 8, 1],
  n2d: [4, 8, 1],
  t2d: [4],
  t2a: [4],
  c2: [4],
  c2d: [4, 8, 2],
  c3: [4, 8, 2],
  c3d: [4, 8, 2],
  n4: [4, 8, 2],
  c4a: [4, 8, 2],
  c4: [3.75, 7.75, 2],
};
/** Billed vCPUs of shared-core types, which have 4 GiB for each. */
const SHARED_CORE = new Map([
  ['e2-micro', 0.25],
  ['e2-small', 0.5],
  ['e2-medium', 1],
]);
const USAGE_TYPES: Readonly<Record<string, string>> = { 'on-demand': 'OnDemand', spot: 'Preemptible' };

/** The Cloud Billing Catalog API, which prices vCPUs and memory separately for each machine family. */
export const google: Provider = async (machines, { url, apiKey }) => {
  if (!apiKey) throw new Error('set GOOGLE_API_KEY to a key for the Cloud Billing API');
  const first = new URL(`${url}/v1/services/${COMPUTE_ENGINE}/skus?currencyCode=USD&pageSize=5000`);
  const next = ({ nextPageToken }: z.infer<typeof Page>): URL | undefined =>
    nextPageToken ? new URL(`${first}&pageToken=${encodeURIComponent(nextPageToken)}`) : undefined;
  const skus: Sku[] = [];
  for await (const page of pages(first, Page.parse, next, { 'X-Goog-Api-Key': apiKey }))
    skus.push(...page.skus.filter(({ serviceRegions }) => serviceRegions.includes(machines[0].region)));
  return machines.map((machine) => priceOf(machine, skus));
};

function priceOf(
  { instanceType, os, capacityType, capacity }: Machine,
  skus: readonly Sku[],
): string | undefined {
  const shape = shapeOf(instanceType);
  // GPUs and Windows licences are billed on top, and a part of a price would mislead.
  if (!shape || os !== 'linux' || capacity.get('nvidia.com/gpu')) return undefined;
  const [core, ram] = ['Core', 'Ram'].map((resource) => {
    const description = new RegExp(
      `^(Spot )?(Preemptible )?${shape.sku}( Instance)? ${resource} running in`,
      'i',
    );
    const own = skus.filter(
      (sku) => sku.category.usageType === USAGE_TYPES[capacityType] && description.test(sku.description),
    );
    const rates = own.flatMap(
      ({ pricingInfo }) => pricingInfo.at(-1)?.pricingExpression.tieredRates.slice(-1) ?? [],
    );
    return unanimous(
      rates.map(({ unitPrice }) => unitPrice.units * money(1) + BigInt(unitPrice.nanos) * 1000n),
    );
  });
  if (!core || !ram) return undefined;
  const times = (rate: bigint, amount: number): bigint => (rate * BigInt(Math.round(amount * 100))) / 100n;
  const micro = money('0.000001');
  return formatMoney(((times(core, shape.cpus) + times(ram, shape.gib) + micro / 2n) / micro) * micro);
}

function shapeOf(type: string): { sku: string; cpus: number; gib: number } | undefined {
  const shared = SHARED_CORE.get(type);
  if (shared) return { sku: 'E2', cpus: shared, gib: 4 * shared };
  const [, family = 'n1', kind, cpus, mib] =
    /^(?:([a-z]\d[a-z]?)-)?(standard|highmem|highcpu|custom)-(\d+)(?:-(\d+))?$/.exec(type) ?? [];
  const gib =
    kind === 'custom'
      ? Number(mib) / 1024
      : Number(cpus) * MEMORY[family]?.[['standard', 'highmem', 'highcpu'].indexOf(kind)];
  if (!(gib > 0)) return undefined;
  const name = family === 'c2' ? 'Compute optimized' : `${family}( AMD| Arm| Predefined)?`;
  const custom = family === 'n1' ? 'Custom' : `${name} Custom`;
  return { sku: kind === 'custom' ? custom : name, cpus: Number(cpus), gib };
}
