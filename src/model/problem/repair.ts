import type { Problem } from '../problem.ts';
import type { Variant } from '../replicas/variants.ts';
import { isLocalBorder, withoutSomeBorders } from '../scheduling/borders.ts';
import type { Misplacing } from '../scheduling/misplaced.ts';
import {
  matchesAnyTerm,
  mismatchOf,
  requiredTerms,
  type SelectedNode,
  taintsByChoice,
} from '../scheduling/node-selection.ts';
import type { NodeSelectorTerm, Taint } from '../snapshot/node-scheduling.ts';
import type { Node, Workload } from '../snapshot.ts';
import type { Groups, RunningWorkload } from './groups.ts';
import type { Repair } from './objective-terms.ts';
import { observedResource } from './observed-peaks.ts';
import { allocatableUnits } from './resources.ts';
import { volumesOf, volumeTerms } from './volumes.ts';

export interface JudgedNode extends SelectedNode {
  readonly isSpot: boolean;
  readonly taints: readonly Taint[];
}

/**
 * The first rule that forbids a replica on a node, regardless of other replicas.
 * @param reached the node selector terms of each volume that only some nodes reach
 */
export function refusing(
  { nodeSelector = {}, affinity, tolerations = [], spot }: Workload,
  reached: readonly (readonly NodeSelectorTerm[])[],
  node: JudgedNode,
): Misplacing | undefined {
  const filter = {
    nodeSelector: Object.entries(nodeSelector),
    terms: requiredTerms({ affinity }),
    tolerations,
  };
  const mismatch = mismatchOf(filter, node);
  if (mismatch) return mismatch.taint ? 'taint-toleration' : 'node-affinity';
  if (node.isSpot && !spot) return 'spot-allowed';
  return reached.every((some) => matchesAnyTerm(some, node)) ? undefined : 'volume-node-affinity';
}

export function judged({ name, labels = {}, taints = [], capacityType }: Node): JudgedNode {
  return { name, isSpot: capacityType === 'spot', labels: new Map(Object.entries(labels)), taints };
}

/** @returns undefined if there is nothing to repair */
export function repairOf(
  nodes: readonly Node[],
  running: readonly RunningWorkload[],
  { groupWorkload, groupNode, groupCount }: Groups,
  variants: readonly (Variant | undefined)[],
  {
    resources,
    requested,
    peaks,
    resourceNames,
    resourceUnit,
    use,
  }: Pick<Problem, 'resources' | 'requested' | 'peaks' | 'resourceNames' | 'resourceUnit' | 'use'>,
): Repair | undefined {
  const facts = nodes.map(judged).map((node) => ({ ...node, taints: taintsByChoice(node.taints) }));
  const misplaced = Array.from(groupWorkload, (w, group) => {
    const { workload } = running[w];
    return refusing(
      withoutSomeBorders(workload, isLocalBorder),
      volumeTerms(volumesOf(workload, variants[group])),
      facts[groupNode[group]],
    );
  });
  const overfull = new Map<number, number>();
  for (const [n, node] of nodes.entries()) {
    for (let k = 0; k < requested + peaks; k++) {
      const units = allocatableUnits(node, observedResource(resourceNames[k]));
      const cell = n * resources + k;
      if (units !== undefined && BigInt(use[cell]) > units / resourceUnit[k])
        overfull.set(cell, Number(units / resourceUnit[k]));
    }
  }
  const most = misplaced.reduce((sum, rule, group) => sum + (rule ? groupCount[group] : 0), overfull.size);
  return most > 0 ? { misplaced, overfull, most } : undefined;
}
