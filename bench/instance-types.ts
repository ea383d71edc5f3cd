/** `npm run bench -- instance-types [FILE...]`: holds the built-in instance types against price lists, and names what is stale. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { builtInType } from '../src/kubernetes/machines/built-in.ts';
import { PRICE_LISTS } from '../src/kubernetes/machines/machine-type.ts';
import { cloudOfType } from '../src/kubernetes/machines/names.ts';
import type { PriceRow } from '../src/kubernetes/settings.ts';
import { parseQuantity } from '../src/model/quantity.ts';
import { parsePrices } from '../src/prices/parse.ts';
import { OUTSIDE_DATA } from './lib/outside-data.ts';

/** General, compute and memory families of each cloud's last three generations, without metal and local-SSD variants. */
const RECENT =
  /^([cmr][789][a-z-]*\.(?!metal)|Standard_[DEF]\d+[a-z]*_v[4-9]$|[cent][234][adn]?-(standard|highmem|highcpu)-\d+$)/;
const LISTS = ['aws-on-demand-us-east-1.json', 'azure-eastus.csv', 'gcp-pricing.yml'].map(
  (name) => `catalogs/${name}`,
);

function rowsOf(file: string): readonly PriceRow[] {
  const text = readFileSync(file, 'utf8');
  if (basename(file) !== 'instance_prices.json') return parsePrices(text, () => {}).prices ?? [];
  const types: { type: string; vcpu: number; memGiB: number; pods?: string; price: object }[] =
    JSON.parse(text).types;
  return types.flatMap(({ type, vcpu, memGiB, pods, price }) =>
    Object.entries(price).map(([region, pricePerHour]) => ({
      instanceType: type,
      region,
      cpu: vcpu,
      memory: `${memGiB}Gi`,
      pods,
      pricePerHour,
    })),
  );
}

function isComparable({ instanceType, region, os = 'linux', capacityType = 'on-demand' }: PriceRow): boolean {
  const cloud = cloudOfType(instanceType);
  return (
    !!cloud &&
    os === 'linux' &&
    capacityType === 'on-demand' &&
    (region ?? PRICE_LISTS[cloud].region) === PRICE_LISTS[cloud].region
  );
}

const amount = (quantity: string | number = 0): number => Number(parseQuantity(quantity)) / 1e9;
const given = process.argv.slice(2);
const files =
  given.length > 0
    ? given
    : [...LISTS, 'pricing/instance_prices.json'].map((name) => join(OUTSIDE_DATA, name)).filter(existsSync);
if (files.length === 0)
  console.log('No price lists found. Pass some, such as the output of `restow prices --catalog`.');
for (const file of files) {
  const rows = rowsOf(file).filter(isComparable);
  const known = rows.flatMap((row) => {
    const type = builtInType(row.instanceType);
    return type ? { ...row, type } : [];
  });
  const recent = rows.filter(({ instanceType, cpu }) => RECENT.test(instanceType) && amount(cpu) <= 64);
  const findings = {
    // Lists give a shared-core type's share of a vCPU, not what its node reports.
    'wrong size': known.filter(
      ({ cpu, memory, type }) =>
        cpu !== undefined &&
        ((amount(cpu) !== type.cpu && !/^e2-(micro|small|medium)/.test(type.name)) ||
          Math.abs(amount(memory) / 2 ** 30 - type.memoryGi) > 0.01),
    ),
    'pod limit too high': known.filter(
      ({ pods, type }) => pods !== undefined && (type.maxPods ?? 0) > amount(pods),
    ),
    'price off by over 5 %': known.filter(
      ({ pricePerHour, type }) => Math.abs(type.price / Number(pricePerHour) - 1) > 0.05,
    ),
    [`missing, of ${recent.length} recent types`]: recent.filter(
      ({ instanceType }) => !builtInType(instanceType),
    ),
  };
  console.log(
    `${basename(file)}: ${known.length} of ${rows.length} types in the reference regions are built in`,
  );
  for (const [title, found] of Object.entries(findings))
    console.log(
      `  ${title}: ${found.length} ${found.map(({ instanceType }) => instanceType).join(' ')}`.trimEnd(),
    );
}
