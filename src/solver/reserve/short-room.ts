/** The scenarios that lack room before the plan. */
import type { Reserve, ShortRoom } from '../../model/problem/reserve-form.ts';
import { statesForcedGoal } from '../../model/problem.ts';
import {
  countsByWorkload,
  type Hosting,
  largestAllowance,
  NO_ALLOWANCE,
  replacedNodes,
} from '../../model/replicas/allowance.ts';
import { perObject } from '../../model/values/memoized.ts';
import { podsOf, type ReservedProblem, type Scenario } from './scenarios.ts';

export type Excused = Omit<ShortRoom, 'bound'>;
type Residents = readonly (readonly { readonly workload: number }[])[];

function scenariosOf({ outages, shortNodes, shortGrowth }: Reserve): ShortRoom[] {
  return [...outages, ...shortNodes.values(), shortGrowth];
}

/** Where the pods of each such scenario go today. */
export function tightBindingsOf(reserve: Reserve): ShortRoom['bound'][] {
  return scenariosOf(reserve).map(({ bound }) => bound);
}

export const hasAllowance = perObject((reserve: Reserve): boolean =>
  scenariosOf(reserve).some(({ allowance }) => allowance.size > 0),
);

/** Where a drain or a repair removes no other node, a node's loss or a scale-up needs no room for a short workload. */
export function besideGoal(problem: ReservedProblem, scenario: Scenario): Scenario {
  const { nodes, reserve } = problem;
  const { lost, replaces = lost, pods } = scenario;
  if (lost >= nodes || (lost < 0 && scenario !== podsOf(problem).growth)) return scenario;
  const short = lost < 0 ? reserve.shortGrowth : reserve.shortNodes.get(replaces);
  return { ...scenario, pods: pods.filter(({ workload }) => !short?.allowance.has(workload)) };
}

/** By new node: the emptied one that it replaces. Short nodes choose first, as they do in the rule. */
export function replacedIn(reserve: Reserve, before: Residents, after: Residents): Map<number, number> {
  const isShort = (node: number): boolean => Boolean(reserve.shortNodes.get(node)?.allowance.size);
  const hosting = (residents: Residents, nodes: readonly number[]): Hosting[] =>
    nodes.map((node) => [node, countsByWorkload(residents[node])]);
  const emptied = [...before.keys()].filter((node) => before[node].length > 0 && after[node].length === 0);
  const opened = reserve.unbilled.filter((node) => before[node].length === 0 && after[node].length > 0);
  return replacedNodes(
    hosting(before, [...emptied.filter(isShort), ...emptied.filter((node) => !isShort(node))]),
    hosting(after, opened),
  );
}

const inheritanceOf = perObject(({ shortNodes, unbilled }: Reserve) => ({
  isNew: new Set(unbilled),
  anywhere: largestAllowance(shortNodes.values().map(({ allowance }) => allowance)),
}));

/** For bounds: the most that any plan's loss of one of these nodes may strand. */
export function mostExcused(problem: ReservedProblem, nodes: readonly number[]): Excused {
  const own = nodes.flatMap((node) => problem.reserve.shortNodes.get(node) ?? []);
  const { isNew, anywhere } = inheritanceOf(problem.reserve);
  const exempt = new Set(own.flatMap((each) => [...each.exempt]));
  const allowance = nodes.some((node) => isNew.has(node))
    ? anywhere
    : largestAllowance(own.map((each) => each.allowance));
  return statesForcedGoal(problem)
    ? { exempt: exempt.union(allowance), allowance: NO_ALLOWANCE }
    : { exempt, allowance };
}

/** For bounds: the workload of each pod of the scale-up that needs room in every plan. */
export function leastGrowth(problem: ReservedProblem): readonly number[] {
  const { growth, shortGrowth } = problem.reserve;
  return statesForcedGoal(problem)
    ? growth.filter((workload) => !shortGrowth.allowance.has(workload))
    : growth;
}

/** Whether a loss may strand any pod of the workload. */
export function isExcused(short: Excused | undefined, workload: number): boolean {
  return short !== undefined && (short.exempt.has(workload) || short.allowance.has(workload));
}
