import type { Problem } from '../../model/problem.ts';
import { leftToMove } from '../../model/replicas/left-to-move.ts';
import type { Missing } from '../core/strategy.ts';

/**
 * A final placement: workload → node → replicas. Each listed workload keeps its number of replicas, and the others do
 * not move.
 */
export type Wanted = ReadonlyMap<number, ReadonlyMap<number, number>>;

/** Replicas of a workload that a node lacks. */
export interface Lacking {
  readonly workload: number;
  readonly node: number;
  count: number;
}

/** The difference between the current and the wanted placement: replicas that must leave a node, and nodes that lack one. */
export class PendingMoves {
  readonly #problem: Problem;
  readonly #lacking: Lacking[] = [];
  /** Replicas that must leave, by workload and node. */
  readonly #surplus = new Map<number, Map<number, number>>();

  constructor(problem: Problem, wanted: Wanted) {
    this.#problem = problem;
    const { groupStart, groupNode, groupCount } = problem;
    for (const [workload, nodes] of [...wanted].sort(([a], [b]) => a - b)) {
      const surplus = new Map<number, number>();
      for (let group = groupStart[workload]; group < groupStart[workload + 1]; group++)
        surplus.set(groupNode[group], (surplus.get(groupNode[group]) ?? 0) + groupCount[group]);
      for (const [node, count] of [...nodes].sort(([a], [b]) => a - b)) {
        const over = (surplus.get(node) ?? 0) - count;
        if (over < 0) this.#lacking.push({ workload, node, count: -over });
        surplus.set(node, Math.max(0, over));
      }
      this.#surplus.set(workload, surplus);
    }
  }

  /** The nodes that still lack replicas, sorted by workload and node. */
  lacking(): Lacking[] {
    return this.#lacking.filter(({ count }) => count > 0);
  }

  /** The moves that are still missing, sorted by workload and nodes. */
  missing(): Missing[] {
    const lacks = new Map<number, Map<number, number>>();
    for (const { workload, node, count } of this.lacking())
      lacks.set(workload, (lacks.get(workload) ?? new Map<number, number>()).set(node, count));
    return [...lacks].flatMap(([workload, wanted]) => {
      const surplus = this.#surplus.get(workload) ?? new Map<number, number>();
      const nodes = [...new Set([...surplus.keys(), ...wanted.keys()])].sort((a, b) => a - b);
      return leftToMove(nodes, surplus, wanted).map((move) => ({
        workload,
        ...move,
      }));
    });
  }

  /** The movable groups of a workload on nodes that still have too many of its replicas. */
  leaving(workload: number): number[] {
    const { groupStart, groupNode, groupMovable } = this.#problem;
    const surplus = this.#surplus.get(workload);
    const groups: number[] = [];
    for (let group = groupStart[workload]; group < groupStart[workload + 1]; group++)
      if (groupMovable[group] && (surplus?.get(groupNode[group]) ?? 0) > 0) groups.push(group);
    return groups;
  }

  /** Records that one replica of the group has moved to the node that lacked it. */
  done(move: Lacking, group: number): void {
    const { groupNode } = this.#problem;
    const surplus = this.#surplus.get(move.workload);
    surplus?.set(groupNode[group], (surplus.get(groupNode[group]) ?? 0) - 1);
    move.count -= 1;
  }
}
