/** Derives the billed instance from a node's labels and location. */
import type { Cloud } from './format.ts';

export const INSTANCE_LABELS = {
  instanceType: ['node.kubernetes.io/instance-type', 'beta.kubernetes.io/instance-type'],
  os: ['kubernetes.io/os', 'beta.kubernetes.io/os'],
  region: ['topology.kubernetes.io/region', 'failure-domain.beta.kubernetes.io/region'],
  zone: ['topology.kubernetes.io/zone', 'failure-domain.beta.kubernetes.io/zone'],
} as const;

export interface Labelled {
  readonly location?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

/** The value of a well-known label, in lower case. */
export function labelOf({ labels = {} }: Labelled, fact: keyof typeof INSTANCE_LABELS): string | undefined {
  return INSTANCE_LABELS[fact]
    .map((key) => labels[key])
    .find(Boolean)
    ?.toLowerCase();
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

export function regionOf(node: Labelled): string | undefined {
  const place = node.location ?? labelOf(node, 'zone');
  return labelOf(node, 'region') ?? (place === undefined ? undefined : regionOfLocation(place));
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

/** Reads the name of an instance type, in lower case, by its cloud's naming rules. */
export function parseInstanceType(name: string): InstanceType {
  const [, family, times, size] = /^([a-z]+\d[\w-]*|u-\w+)\.(\d{0,4})([a-z][\w-]*)$/.exec(name) ?? [];
  if (family !== undefined) {
    const units = AWS_INFLEXIBLE.test(family) ? 0 : (AWS_SIZES.get(size) ?? 0) * Number(times || 1);
    return { cloud: 'aws', family: familyKey(family), ...flexible(family, units) };
  }
  const [, series, cores, rest] = /^standard_([a-z]+)(\d{1,4})(?:-\d+)?(.*)$/.exec(name) ?? [];
  if (series !== undefined) {
    // In these series the number in the name is the vCPU count, which Azure's ratios follow.
    const units =
      /^[def]$/.test(series) && !/^(_v2.*)?$/.test(series === 'd' ? rest : '-') ? Number(cores) : 0;
    const key = familyKey(series + rest);
    return { cloud: 'azure', family: key, ...flexible(key, units) };
  }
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
