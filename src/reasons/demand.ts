import type { Problem, Schedule } from '../model/problem.ts';
import { evaluate } from '../solver/levels.ts';

/** The outcome whose obstacles are sought. */
export type Demand =
  /** All of these nodes end up empty. */
  | { readonly kind: 'empty'; readonly nodes: readonly string[] }
  /** At least one replica of the workload, namespace/name, moves. */
  | { readonly kind: 'move'; readonly workload: string };

/**
 * The problem whose only cost is 1 for each demanded node that stays in use, or for the workload if it does not
 * move.
 */
export function onlyDemand(problem: Problem, demand: Demand): Problem {
  const free: Problem = {
    ...problem,
    price: new Float64Array(problem.nodes),
    alpha: 0,
    preferences: undefined,
    communication: undefined,
    commitments: undefined,
    repair: undefined,
    moneyUnit: 1n,
    objective: 'weighted',
  };
  return priced(free, demand, 1);
}

/**
 * The problem in which missing the demand costs more than all other terms together.
 * @returns also that penalty: a plan whose first level is below it meets the demand
 */
export function withDemand(problem: Problem, demand: Demand): { problem: Problem; price: number } {
  const { alpha, maxMoves, maxSlots, preferences, communication, repair, surcharge } = problem;
  const others =
    alpha * (maxMoves + maxSlots) +
    (preferences?.most ?? 0) +
    (communication?.most ?? 0) +
    Number((problem.commitments?.mostCovered ?? 0n) / problem.moneyUnit) +
    (repair?.most ?? 0) * surcharge;
  const price = problem.price.reduce((sum, each) => sum + each, 1 + others);
  return { problem: priced(problem, demand, price), price };
}

function priced(problem: Problem, demand: Demand, amount: number): Problem {
  if (demand.kind === 'move') {
    const workload = problem.workloadNames.indexOf(demand.workload);
    return { ...problem, stayPrice: { workload, price: amount } };
  }
  const price = problem.price.slice();
  for (const name of demand.nodes) price[problem.nodeNames.indexOf(name)] += amount;
  return { ...problem, price };
}

/** Whether a schedule meets the demand. */
export function does(problem: Problem, demand: Demand, schedule: Schedule): boolean {
  return evaluate(onlyDemand(problem, demand), schedule).price === 0;
}

/** The problem in which only the demanded replicas may move. Its plans are valid for the original. */
export function withMovers(problem: Problem, demand: Demand): Problem {
  const { groupMovable, groupNode, groupWorkload, groupCount, nodeNames, workloadNames } = problem;
  const nodes = new Set(demand.kind === 'empty' ? demand.nodes : []);
  const isAsked = (group: number) =>
    demand.kind === 'empty'
      ? nodes.has(nodeNames[groupNode[group]])
      : workloadNames[groupWorkload[group]] === demand.workload;
  const movers = groupMovable.map((may, group) => (may && isAsked(group) ? 1 : 0));
  const movableReplicas = groupCount.reduce((sum, count, group) => (movers[group] ? sum + count : sum), 0);
  return { ...problem, groupMovable: movers, movableReplicas };
}
