/** Derives the billed instance from a node's labels and location. */
import type { Cloud } from './bill.ts';

export const INSTANCE_LABELS = {
  instanceType: ['node.kubernetes.io/instance-type', 'beta.kubernetes.io/instance-type'],
  os: ['kubernetes.io/os', 'beta.kubernetes.io/os'],
  region: ['topology.kubernetes.io/region', 'failure-domain.beta.kubernetes.io/region'],
  zone: ['topology.kubernetes.io/zone', 'failure-domain.beta.kubernetes.io/zone'],
} as const;

export interface Labelled {
  readonly location?: string | undefined;
  readonly region?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** The value of a well-known label, in lower case. The field `region` takes the place of its label. */
export function labelOf(
  { labels = {}, region }: Labelled,
  fact: keyof typeof INSTANCE_LABELS,
): string | undefined {
  if (fact === 'region' && region) return region.toLowerCase();
  for (const key of INSTANCE_LABELS[fact]) if (labels[key]) return labels[key].toLowerCase();
  return undefined;
}

/** For nodes without a region label: `us-east-1a`, `us-central1-a` and `westeurope-1` name their region. */
export function regionOfZone(zone = ''): string {
  return /^([a-z-]+-\d)[a-z]$|^([a-z-]+\d+)-[a-z]$|^([a-z]+\d?)-\d$/.exec(zone)?.slice(1).find(Boolean) ?? '';
}

/** The region of a location: the part before a slash, the region that its zone names, or else the location itself. */
export function regionOfLocation(location: string): string {
  const name = location.toLowerCase();
  return name.includes('/') ? name.slice(0, name.lastIndexOf('/')) : regionOfZone(name) || name;
}

export interface InstanceType {
  readonly cloud: Cloud | undefined;
  /** In the form of `familyKey`. */
  readonly family: string;
  /** Where reservations are size flexible: the group of types that they cover, and this type's units in it. */
  readonly flexibility?: { readonly group: string; readonly units: number };
}

/** AWS's normalization factors, times four. */
const AWS_SIZES = new Map(Object.entries({ nano: 1, micro: 2, small: 4, medium: 8, large: 16, xlarge: 32 }));
const AWS_INFLEXIBLE = /^(g4ad|g4dn|g5g?|g6[ef]?|gr6f?|hpc7a|p5|inf[12]|u7i.*)$/;

/** A metal size counts as its family's largest, in xlarges. Newer families name it: `metal-24xl`. */
const AWS_METAL: readonly (readonly [family: RegExp, xlarges: number])[] = [
  [/^a1$/, 4],
  [/^(z1d|m5zn|x2iezn)$/, 12],
  [/^c5n$/, 18],
  [/^(i3|[cmr][67]g\w*|x2gd)$/, 16],
  [/^([cmr]5\w*|i3en)$/, 24],
  [/^([cmr]6i\w*|i4i|x2i\w+)$/, 32],
  [/^[cmr]6a$/, 48],
];

function awsUnits(family: string, size: string): number {
  const xlarges =
    size === 'metal'
      ? AWS_METAL.find(([name]) => name.test(family))?.[1]
      : /^metal-(\d{1,3})xl$/.exec(size)?.[1];
  return AWS_SIZES.get(size) ?? 32 * Number(xlarges ?? 0);
}

/** In D and DS up to v2, the number in the name is a size, and those from 11 on are a group of their own. Their vCPUs: */
const AZURE_EARLY_SIZES: Readonly<Record<string, number>> = {
  1: 1,
  2: 2,
  3: 4,
  4: 8,
  5: 16,
  11: 2,
  12: 4,
  13: 8,
  14: 16,
  15: 20,
};
/** The first B series has two groups, whose ratios follow memory. */
const AZURE_SMALL_B: Readonly<Record<string, number>> = { '1ls': 1, '1s': 2, '2s': 8 };

function azureFlexibility(series: string, size: number, rest: string): Pick<InstanceType, 'flexibility'> {
  const key = familyKey(series + rest);
  if (/^ds?$/.test(series) && /^(_v2)?$/.test(rest))
    return flexible(`${key}${size > 10 ? '-high' : ''}`, AZURE_EARLY_SIZES[size] ?? 0);
  if (series === 'b' && rest === 'ms') return flexible(key, size === 1 ? 1 : 2 * size);
  if (series === 'b' && !rest.includes('_')) return flexible('bs', AZURE_SMALL_B[size + rest] ?? 0);
  // In these series the number in the name is the vCPU count, which Azure's ratios follow.
  const isByCores =
    /^([bdefl]|[de]c)$/.test(series) || /^(a m?_v2|nc s_v[23]|nc ads_a100_v4)$/.test(`${series} ${rest}`);
  return flexible(key, isByCores && !rest.endsWith('_promo') ? size : 0);
}

/** Reads the name of an instance type, in lower case, by its cloud's naming rules. */
export function parseInstanceType(name: string): InstanceType {
  const [, family, times, size] = /^([a-z]+\d[\w-]*|u-\w+)\.(\d{0,4})([a-z][\w-]*)$/.exec(name) ?? [];
  if (family !== undefined) {
    const units = AWS_INFLEXIBLE.test(family) ? 0 : awsUnits(family, size) * Number(times || 1);
    return { cloud: 'aws', family: familyKey(family), ...flexible(family, units) };
  }
  const [, series, cores, rest] = /^standard_([a-z]+)(\d{1,4})(?:-\d+)?(.*)$/.exec(name) ?? [];
  if (series !== undefined)
    return {
      cloud: 'azure',
      family: familyKey(series + rest),
      ...azureFlexibility(series, Number(cores), rest),
    };
  const [, generation, shape, cpus] = /^([acefghmntxz][1-5][a-z]?)-([a-z]+)(?:-(\d{1,4})$)?/.exec(name) ?? [];
  if (generation === undefined) return { cloud: undefined, family: familyKey(name.split(/[._-]/)[0]) };
  // Google commits to vCPUs and memory, which types of one shape have in the same proportion.
  return { cloud: 'google', family: generation, ...flexible(`${generation}-${shape}`, Number(cpus ?? 0)) };
}

function flexible(group: string, units: number): Pick<InstanceType, 'flexibility'> {
  return units > 0 ? { flexibility: { group, units } } : {};
}

/** `Dsv5`, `DSv5 Series` and `standardDSv5Family` are one family. */
export function familyKey(name: string): string {
  return name.toLowerCase().replaceAll(/^standard|(series|family)$|[^a-z\d]/g, '');
}

/** Other providers' types resemble those of AWS, but lack its sizes. @param type in lower case */
export function cloudOfInstance(type = ''): Cloud | undefined {
  if (/^custom-\d+-\d+/.test(type)) return 'google';
  const { cloud } = parseInstanceType(type);
  return cloud !== 'aws' || /\.(nano|micro|small|medium|\d*x?large|metal.*)$/.test(type) ? cloud : undefined;
}
