import { isStandIn } from '../snapshot/externals.ts';
import { MOST_LOAD } from '../snapshot/routing.ts';
import type { Node } from '../snapshot.ts';

/**
 * Whether Kubernetes sets topology hints for a Service with `topology-mode: Auto`. It expects traffic in proportion to
 * each zone's CPU, and needs enough endpoints to serve every zone without overload.
 * @param cpu the allocatable CPU of each zone that has nodes, in any one unit
 */
export function hasTopologyHints(endpoints: number, cpu: readonly number[]): boolean {
  const total = cpu.reduce((sum, each) => sum + each, 0);
  // The order of operations is the controller's, because exact ties are common.
  const needed = cpu.reduce((sum, each) => sum + Math.ceil((each / total) * endpoints * (1 / MOST_LOAD)), 0);
  return cpu.length > 1 && needed <= endpoints;
}

/**
 * How many endpoints serve each zone; undefined without hints. The controller hands endpoints from the zones with too
 * many for their CPU to those with too few. It breaks ties at random, and this function by the zones' order.
 * @param endpoints by the zone that they run in
 * @param cpu [zone]
 */
export function hintedEndpoints(
  endpoints: ReadonlyMap<number, number>,
  cpu: readonly number[],
): Map<number, number> | undefined {
  const count = endpoints.values().reduce((sum, each) => sum + each, 0);
  if (!hasTopologyHints(count, cpu.filter(Boolean))) return undefined;
  const total = cpu.reduce((sum, each) => sum + each, 0);
  const fair = cpu.map((each) => (each / total) * count);
  const desired = fair.map((each) => Math.max(each, Math.ceil(each * (1 / MOST_LOAD))));
  const served = cpu.map((_, zone) => endpoints.get(zone) ?? 0);
  for (;;) {
    const surplus = served.map((each, zone) => (cpu[zone] > 0 ? each - desired[zone] : 0));
    const [spare, lacking] = [Math.max(...surplus), -Math.min(...surplus)];
    if (Math.max(spare, lacking) < 1 || Math.min(spare, lacking) < 0.5)
      return new Map(served.entries().filter(([, each]) => each > 0));
    served[surplus.indexOf(spare)]--;
    served[surplus.indexOf(-lacking)]++;
  }
}

/** Whether the node's CPU counts for its zone's share. */
export function countsForHints({ name, ready, removableReason }: Node): boolean {
  return ready !== false && removableReason !== 'control-plane' && !isStandIn({ name });
}
