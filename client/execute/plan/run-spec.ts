import type { Move, Plan } from '../../../src/model/plan.ts';
import { countsOf } from '../../../src/model/replicas/placement.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { workloadKey } from '../../../src/model/snapshot.ts';
import type { GivenPrices } from '../../cluster/prices-file.ts';
import type { RunSpec } from '../journal/journal.ts';
import { movesOf } from './approval.ts';
import { sourceNodesOf } from './run-start.ts';
import { perSlotOptions, withCurrentWorkloads } from './slot-check.ts';

/** The part of a plan that the journal stores. @param snapshot the cluster before the first move */
export function runSpecOf(
  plan: Pick<Plan, 'options' | 'traffic'> & {
    readonly slots: readonly Pick<Plan['slots'][number], 'moves' | 'emptied'>[];
  },
  snapshot: Snapshot,
  prices: GivenPrices,
): RunSpec {
  return {
    slots: plan.slots.map(({ moves, emptied }) => ({ moves, emptied })),
    options: perSlotOptions(plan),
    ...networkOf(plan),
    prices,
    start: placementOf(movesOf(plan.slots), snapshot),
    sourceNodes: sourceNodesOf(movesOf(plan.slots), snapshot),
  };
}

/** What the run's checks and repairs need to keep the load and the latency that the plan keeps. */
function networkOf({ options, traffic }: Pick<Plan, 'options' | 'traffic'>): Pick<RunSpec, 'network'> {
  if (!traffic || !(traffic.routing || options.keepLatency)) return {};
  const { trafficPrices: _, ...network } = traffic;
  // Without the latencies, a limit would refuse every move between locations.
  const calls = network.latency
    ? network.calls
    : network.calls?.map(({ maxLatencyMicroseconds: __, ...call }) => call);
  return { network: { ...network, calls } };
}

/** Where the workloads of these moves run in the snapshot. */
export function placementOf(moves: readonly Move[], snapshot: Snapshot): RunSpec['start'] {
  const moving = new Set(withCurrentWorkloads(moves, snapshot).map(({ workload }) => workload));
  return snapshot.workloads
    .filter((workload) => moving.has(workloadKey(workload)))
    .map((workload) => ({ workload: workloadKey(workload), nodes: Object.fromEntries(countsOf(workload)) }));
}
