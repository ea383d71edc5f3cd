/** The scenarios that lack room before the plan. */
import type { Reserve, ShortRoom } from '../../model/problem/reserve-form.ts';
import {
  countsByWorkload,
  type Hosting,
  largestAllowance,
  replacedNodes,
} from '../../model/replicas/allowance.ts';
import { perObject } from '../../model/values/memoized.ts';

export type Excused = Omit<ShortRoom, 'bound'>;
type Residents = readonly (readonly { readonly workload: number }[])[];

/** Where the pods of each such scenario go today. */
export const tightBindingsOf = perObject(({ outages, shortNodes, growthBound }: Reserve) =>
  [...outages, ...shortNodes.values(), { bound: growthBound }].flatMap(({ bound }) =>
    bound.length > 0 ? [bound] : [],
  ),
);

export const hasAllowance = perObject(
  (reserve: Reserve): boolean =>
    reserve.growthBound.length > 0 ||
    [...reserve.outages, ...reserve.shortNodes.values()].some(({ allowance }) => allowance.size > 0),
);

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
export function mostExcused(reserve: Reserve, nodes: readonly number[]): Excused {
  const { shortNodes } = reserve;
  const own = nodes.flatMap((node) => shortNodes.get(node) ?? []);
  const { isNew, anywhere } = inheritanceOf(reserve);
  return {
    exempt: new Set(own.flatMap(({ exempt }) => [...exempt])),
    allowance: nodes.some((node) => isNew.has(node))
      ? anywhere
      : largestAllowance(own.map(({ allowance }) => allowance)),
  };
}

/** Whether a loss may strand any pod of the workload. */
export function isExcused(short: Excused | undefined, workload: number): boolean {
  return short !== undefined && (short.exempt.has(workload) || short.allowance.has(workload));
}
