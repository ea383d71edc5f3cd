import type { Links } from './links.ts';
import type { Placement } from './placement.ts';
import { cheaperNodes, LEAST_GAIN } from './sweep.ts';

/** The most full nodes that are tried per replica, the cheapest first. */
const MAX_TARGETS = 12;

/**
 * One round of swaps: a replica exchanges places with one on a cheaper but full node, if that lowers their combined
 * cost.
 * @returns whether any swap was made
 */
export function swap(placement: Placement, links: Links, workloads: readonly number[]): boolean {
  let isBetter = false;
  for (const workload of workloads) {
    const costs = links.everywhere(placement, workload);
    for (const from of [...placement.nodesOf(workload)]) {
      if (placement.isSpent) return isBetter;
      for (const to of cheaperNodes(placement, costs, {
        workload,
        from,
        isFull: true,
      }).slice(0, MAX_TARGETS)) {
        if (!trySwap(placement, links, workload, from, to, costs[from] - costs[to])) continue;
        isBetter = true;
        break;
      }
    }
  }
  return isBetter;
}

/**
 * Makes the first improving swap with a replica on `to`.
 * @param gain the gain of the first replica's move alone
 */
function trySwap(
  placement: Placement,
  links: Links,
  workload: number,
  from: number,
  to: number,
  gain: number,
): boolean {
  for (const other of [...placement.workloadsOn(to)]) {
    if (other === workload || !placement.mayFitInstead(workload, other, to)) continue;
    if (!placement.mayFitInstead(other, workload, from)) continue;
    const [here, there] = [links.at(placement, other, to), links.at(placement, other, from)];
    // Each gain assumed that the other replica stays, so the cost of their own calls is corrected.
    const correction =
      links.pair(workload, to, other, from) +
      links.pair(workload, from, other, to) -
      links.pair(workload, to, other, to) -
      links.pair(workload, from, other, from);
    const saved = gain + here - there - correction;
    if (saved <= LEAST_GAIN * (gain + here + there)) continue;
    const steps = [
      { workload, from, to },
      { workload: other, from: to, to: from },
    ];
    if (placement.moveAll(steps)) return true;
  }
  return false;
}
