/** Snapshots as people write them: one to three clouds or sites, with one or several zones in each. */
import type { Node, Snapshot, Workload } from '../../../src/model/snapshot.ts';
import { type Random, random } from '../../generate/random.ts';

interface Naming {
  readonly name: string;
  /** The locations of each cloud or site. */
  readonly sites: readonly (readonly string[])[];
  /** The round trip between two sites. */
  readonly microseconds: number;
}

const NAMINGS: readonly Naming[] = [
  {
    name: 'zones',
    sites: [
      ['eu-central-1a', 'eu-central-1b'],
      ['europe-west3-a', 'europe-west3-b'],
      ['westeurope-1', 'westeurope-2'],
    ],
    microseconds: 8000,
  },
  { name: 'clouds', sites: [['aws-ireland'], ['azure-dublin'], ['gcp-london']], microseconds: 6000 },
  { name: 'hosters', sites: [['fsn1'], ['nbg1'], ['hel1']], microseconds: 3000 },
  { name: 'racks', sites: [['rack-a1'], ['rack-b1'], ['rack-c1']], microseconds: 120 },
];
/** Each naming gets these numbers of sites in turn. */
const SITE_COUNTS = [2, 3, 2, 1];
const CURRENCIES = ['USD', 'USD', 'EUR', 'EGP', 'INR'];
const SERVICES = ['gateway', 'cart', 'orders', 'search', 'mail'];
const CORES = 4;
/** The round trip between two zones of one site. */
const ZONE_MICROSECONDS = 800;

/** @returns also the nodes of the last site, or of the last zone if there is one site */
export function drawSnapshot(seed: number): { name: string; snapshot: Snapshot; location: string[] } {
  const draw = random(seed + 47_000_001);
  const naming = NAMINGS[seed % NAMINGS.length];
  const count = SITE_COUNTS[Math.floor(seed / NAMINGS.length) % SITE_COUNTS.length];
  const sites = naming.sites.slice(0, count).map((locations) => {
    const pricePerHour = draw.int(150, 260) / 1000;
    return locations.flatMap((location) =>
      Array.from(
        { length: locations.length > 1 ? draw.int(1, 2) : 3 },
        (_, index): Node => ({
          name: `${location}-n${index}`,
          location,
          pricePerHour,
          allocatable: { cpu: CORES },
        }),
      ),
    );
  });
  const workloads = drawWorkloads(draw, sites);
  const located = naming.sites
    .slice(0, count)
    .flatMap((names, site) => names.map((name) => ({ name, site })));
  const pairs = located.flatMap((from, index) =>
    located.slice(index + 1).map((to) => ({
      from: from.name,
      to: to.name,
      microseconds: from.site === to.site ? ZONE_MICROSECONDS : naming.microseconds,
    })),
  );
  const hasLatency = draw.chance(0.6);
  const calls = workloads.slice(1).map(({ name }, index) => ({
    from: workloads[draw.int(0, index)].name,
    to: name,
    stress: draw.pick([5000, 100_000, 2_000_000]),
    ...(hasLatency && draw.chance(0.25) && { maxLatencyMicroseconds: draw.pick([2000, 10_000]) }),
  }));
  const last = sites[count - 1];
  return {
    name: `snapshot-${naming.name}-${count}-${seed}`,
    snapshot: {
      currency: CURRENCIES[seed % CURRENCIES.length],
      nodes: sites.flat(),
      workloads,
      calls,
      ...(hasLatency && { latency: { pairs } }),
    },
    location: last.filter((node) => count > 1 || node.location === last[0].location).map(({ name }) => name),
  };
}

/** The first two services run in every site, and the last may be pinned. */
function drawWorkloads(draw: Random, sites: readonly Node[][]): Workload[] {
  const used = new Map<Node, number>();
  return SERVICES.map((name, index) => {
    const cpu = draw.pick([0.25, 0.5, 1]);
    const replicas: Record<string, number> = {};
    for (const nodes of index < 2 ? sites : [draw.pick(sites)]) {
      const free = draw.shuffled(nodes).filter((node) => (used.get(node) ?? 0) + cpu <= CORES);
      for (const node of free.slice(0, draw.int(1, 2))) {
        used.set(node, (used.get(node) ?? 0) + cpu);
        replicas[node.name] = 1;
      }
    }
    const isPinned = index === SERVICES.length - 1 && draw.chance(0.3);
    return { name, requests: { cpu }, replicas, ...(isPinned && { movable: false }) };
  });
}
