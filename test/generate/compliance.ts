import type { Options } from '../../src/model/options.ts';
import { type Snapshot, workloadKey } from '../../src/model/snapshot.ts';
import { random } from './random.ts';

/** One or two compliance rules, each for one workload. A third of them have no locations. */
export function withComplianceRules(snapshot: Snapshot, seed: number): Snapshot {
  const draw = random(seed + 53_003);
  const locations = [...new Set(snapshot.nodes.map(({ name, location = name }) => location))];
  const compliance = draw
    .shuffled(snapshot.workloads)
    .slice(0, draw.int(1, 2))
    .map((workload) => ({
      workloads: [workloadKey(workload)],
      ...(draw.chance(0.67) && { locations: draw.shuffled(locations).slice(0, draw.int(1, 2)) }),
    }));
  return { ...snapshot, compliance };
}

/** A cheap pool of one new node, in the location of one of the snapshot's nodes. */
export function locatedPool({ nodes }: Snapshot, seed: number): Options['openable'] {
  const draw = random(seed + 53_004);
  const { name, location = name, allocatable } = draw.pick(nodes);
  return [{ name: 'pool', location, count: 1, pricePerHour: draw.int(1, 3) / 2, allocatable }];
}
