/** The rules of the spread that may give way to an order. They are named by their index in `Problem.domainRules`. */
import { withOpenable } from '../../model/options/openable.ts';
import { repairsLimits } from '../../model/options/repair.ts';
import {
  givingWay,
  keptLevels,
  type SpreadException,
  withExceptions,
} from '../../model/options/spread-level.ts';
import type { ResolvedOptions } from '../../model/options.ts';
import type { AtMost, DomainRule } from '../../model/problem/forms.ts';
import type { Problem, Schedule, YieldingSpread } from '../../model/problem.ts';
import { unavoidableExceptions, WIDE_LEVELS } from '../../model/request/sole-places.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { rowsOf, type ScheduleRow } from '../core/schedule.ts';
import { missedLimits } from '../costs/missed-limits.ts';
import { blockedNodes } from './blocked-nodes.ts';

type SpreadRule = AtMost & Required<Pick<AtMost, 'level'>>;

export function spreadRule({ domainRules }: Problem, index: number): SpreadRule {
  return domainRules[index] as SpreadRule;
}

function spreadRules({ domainRules }: Problem): number[] {
  return [...domainRules.keys()].filter((index) => 'level' in domainRules[index]);
}

/** Undefined if the request has no order, or no rule of the spread can stand in its way. */
export function yieldingSpread(
  problem: Problem,
  snapshot: Snapshot,
  options: ResolvedOptions,
): YieldingSpread | undefined {
  const { drain, repair, rebalance, target, forRun, openable } = options;
  const all = (drain || repair || rebalance) && !forRun ? spreadRules(problem) : [];
  if (all.length === 0) return undefined;
  const cluster = withOpenable(
    snapshot,
    openable?.map((pool) => ({ ...pool, count: Math.min(pool.count, 2) })),
  );
  const blocked = blockedNodes(problem);
  const staying = new Set(blocked.map((node) => problem.nodeNames[node]));
  const drained = new Set(drain?.nodes).difference(staying);
  const unavoidable = unavoidableExceptions(cluster, options, { drained, blocked: staying });
  const wideOf = (workloads: ReadonlySet<number>): number[] =>
    all.filter((index) => {
      const { level, subjects } = spreadRule(problem, index);
      return WIDE_LEVELS.includes(level) && workloads.has(subjects[0]);
    });
  const late = new Set(
    (repair || rebalance ? missedLimits(problem) : []).flatMap(({ workloads }) => workloads),
  );
  // A search can tell what a limit needs only if that limit is among its demands.
  const granted = new Set([
    ...rulesLiftedBy(problem, unavoidable),
    ...(repairsLimits(options) ? [] : wideOf(late)),
  ]);
  const open = (rules: number[]): number[] => (target ? [] : rules.filter((index) => !granted.has(index)));
  const faulty = faultyWorkloads(problem);
  const forDrain = drainStages(problem, open(drain ? all : []), faulty);
  const forRepair = open(wideOf(late.union(faulty)));
  return granted.size + forDrain.length + forRepair.length > 0
    ? { blocked, granted: [...granted], forDrain, forRepair }
    : undefined;
}

/**
 * A drain's probe also gains by each fault that it repairs, and might give up a zone for that. The nodes and zones of
 * faulty workloads therefore come last, and of these first those with a replica to drain.
 */
function drainStages(problem: Problem, rules: number[], faulty: ReadonlySet<number>): number[][] {
  const { drained, groupNode, groupWorkload } = problem;
  const leaving = new Set(groupWorkload.filter((_, group) => drained[groupNode[group]]));
  const stages = [faulty, faulty.difference(leaving), new Set<number>()].map((kept) =>
    rules.filter((index) => {
      const { level, subjects } = spreadRule(problem, index);
      return WIDE_LEVELS.includes(level) || !kept.has(subjects[0]);
    }),
  );
  return stages.filter((stage, at) => stage.length > (stages[at - 1]?.length ?? 0));
}

/** The workloads with a misplaced replica, or with one on an overcommitted node. */
function faultyWorkloads({ repair, resources, groupNode, groupWorkload }: Problem): Set<number> {
  const overfull = new Set(repair?.overfull.keys().map((cell) => Math.floor(cell / resources)));
  return new Set(
    groupWorkload.filter((_, group) => repair?.misplaced[group] || overfull.has(groupNode[group])),
  );
}

export function exceptionsFor(problem: Problem, rules: readonly number[]): SpreadException[] {
  return rules.map((index) => {
    const { level, subjects } = spreadRule(problem, index);
    return givingWay(problem.workloadNames[subjects[0]], level);
  });
}

/** An exception lifts all higher levels too, and covers all parts of its owner. */
export function rulesLiftedBy(problem: Problem, spreadExceptions: readonly SpreadException[]): number[] {
  const levelsOf = keptLevels({ spreadLevel: 'cloud', spreadExceptions });
  return spreadRules(problem).filter((index) => {
    const { level, subjects } = spreadRule(problem, index);
    return !levelsOf(problem.workloadNames[subjects[0]]).includes(level);
  });
}

/** The problem without these rules, in which no further one gives way. Its other indices stay the same. */
export function withoutRules(problem: Problem, rules: readonly number[]): Problem {
  const lifted = new Set(rules.map((index) => problem.domainRules[index]));
  const isKept = (rule: DomainRule): boolean => !lifted.has(rule);
  const { domainRules, unopened } = problem;
  return {
    ...problem,
    spread: undefined,
    domainRules: domainRules.filter(isKept),
    unopened: unopened && { ...unopened, certainRules: unopened.certainRules.filter(isKept) },
  };
}

/** The request with exceptions for those of the lifted rules that the schedule breaks. */
export function withBrokenRulesExcepted(
  { problem, resolved }: { problem: Problem; resolved: ResolvedOptions },
  schedule: Schedule,
  lifted: readonly number[] = [],
): { problem: Problem; resolved: ResolvedOptions } {
  const exceptions = exceptionsFor(problem, brokenRules(problem, lifted, schedule));
  if (exceptions.length === 0) return { problem, resolved };
  const relaxed = withoutRules(problem, rulesLiftedBy(problem, exceptions));
  const unopened = relaxed.unopened && {
    ...relaxed.unopened,
    narrowed: withExceptions(relaxed.unopened.narrowed, exceptions),
  };
  return { problem: { ...relaxed, unopened }, resolved: withExceptions(resolved, exceptions) };
}

export function rowsByWorkload(problem: Problem, schedule: Schedule): Map<number, ScheduleRow[]> {
  return Map.groupBy(rowsOf(schedule), ([group]) => problem.groupWorkload[group]);
}

export function brokenRules(problem: Problem, rules: readonly number[], schedule: Schedule): number[] {
  if (rules.length === 0) return [];
  const rows = rowsByWorkload(problem, schedule);
  return rules.filter((index) => {
    const rule = spreadRule(problem, index);
    return gatheringPlace(problem, rule, rows.get(rule.subjects[0]) ?? []) !== undefined;
  });
}

/** The place in which some slot gathers the rule's workload. @param rows its moves, sorted by slot */
export function gatheringPlace(
  { groupStart, groupNode, groupCount }: Problem,
  { domainOf, most, subjects: [workload] }: SpreadRule,
  rows: readonly ScheduleRow[],
): number | undefined {
  const held = new Map<number, number>();
  const add = (node: number, count: number): void => {
    held.set(domainOf[node], (held.get(domainOf[node]) ?? 0) + count);
  };
  for (let group = groupStart[workload]; group < groupStart[workload + 1]; group++)
    add(groupNode[group], groupCount[group]);
  for (const [at, [group, target, slot, count]] of rows.entries()) {
    add(groupNode[group], -count);
    add(target, count);
    if (rows[at + 1]?.[2] !== slot && (held.get(domainOf[target]) ?? 0) > most) return domainOf[target];
  }
  return undefined;
}
