/** The measure of each goal that is not a set of nodes to empty. The rest of a run must still improve it. */

import { brokenSoFar, type RunState } from '../later-checks/rest-of-run.ts';
import { type Slots, withCurrentSlots, withoutPods } from '../later-checks/slot-check.ts';
import { applyPlan } from '../model/apply-plan.ts';
import { faultsOf } from '../model/check/faults.ts';
import { indexSnapshot } from '../model/check/indexed-snapshot.ts';
import { replay } from '../model/check/replay.ts';
import { Scenarios } from '../model/check/reserve-scenarios.ts';
import { goalOf } from '../model/options/goals.ts';
import { FAULTS } from '../model/options/objective.ts';
import type { Move, Plan } from '../model/plan.ts';
import { ownerOfPart } from '../model/replicas/owners.ts';
import type { MissedTargets } from '../model/snapshot/facts.ts';
import { type Snapshot, workloadKey } from '../model/snapshot.ts';
import { policyCost } from '../reasons/policy-cost.ts';

/** Lower is better, and earlier entries count first. */
type Measure = readonly number[];

/** Journals store it. */
export type RunGoal =
  | { readonly kind: 'rebalance'; readonly promised: Measure }
  | {
      readonly kind: 'network';
      readonly strategy: Plan['options']['strategy'];
      readonly targets?: MissedTargets | undefined;
    }
  | {
      readonly kind: 'room';
      readonly pending: readonly string[];
      readonly rollouts: readonly string[];
      readonly nodes: readonly string[];
    };

export function runGoalOf({ options, objective, facts, room, rules, traffic }: Plan): RunGoal | undefined {
  const goal = goalOf(options);
  if (goal === 'rebalance')
    return { kind: goal, promised: FAULTS.map((fault) => objective.faults?.[fault].after ?? 0) };
  // A plan of an earlier release may lack its calls.
  if (goal === 'network' && (rules?.network?.calls ?? (rules && traffic?.calls)))
    return { kind: goal, strategy: options.strategy, targets: facts?.targets };
  // The pods of added manifests are not in the cluster yet.
  if (goal !== 'makeRoom' || !room || facts?.whatIf) return undefined;
  const [pending, rollouts] = [false, true].map((wanted) => [
    ...new Set(
      room.places
        .filter(({ surge = false }) => surge === wanted)
        .map(({ workload }) => ownerOfPart(workload)),
    ),
  ]);
  return { kind: 'room', pending, rollouts, nodes: [...new Set(room.places.map(({ node }) => node))] };
}

export interface LostGoal {
  readonly why: string;
  /** Whether the cluster is already as good as the plan would have made it. */
  readonly isMet: boolean;
}

const WORDS = {
  rebalance: [
    'the replicas are spread evenly already',
    'the moves would no longer spread the replicas better',
  ],
  network: ['the calls are as fast already', 'the moves would no longer make the calls faster'],
  room: ['no pod needs the room any more', 'the moves would no longer make room for the pods'],
};

/** Why the slots no longer serve the run's goal. Moves that restore a limit which the run has broken always do. */
export function againstGoal(goal: RunGoal | undefined, run: RunState, slots: Slots): LostGoal | undefined {
  if (!goal) return undefined;
  const { snapshot, unrestricted = snapshot, start } = run;
  const nodes = new Map(unrestricted.nodes.map((node) => [node.name, node]));
  const possible = withCurrentSlots(
    withoutPods(slots, ({ to }) => !nodes.has(to)),
    unrestricted,
  );
  const lost = lostGoal(goal, unrestricted, possible, () => {
    const { snapshot: initial, moves } = start();
    return {
      moves,
      snapshot: { ...initial, nodes: initial.nodes.map((node) => nodes.get(node.name) ?? node) },
    };
  });
  return lost && brokenSoFar(run, slots).length === 0 ? lost : undefined;
}

/**
 * Why the slots do not serve the goal. Undefined if they do.
 * @param start the cluster without the run's finished moves, and those moves
 */
function lostGoal(
  goal: RunGoal,
  snapshot: Snapshot,
  slots: Slots,
  start: () => { readonly snapshot: Snapshot; readonly moves: readonly Move[] },
): LostGoal | undefined {
  if (slots.length === 0) return undefined;
  const [now, after] = measured(goal, snapshot, slots);
  const change = compared(after, now);
  if (change < 0) return undefined;
  const { snapshot: initial, moves } = start();
  const [first, since] =
    goal.kind !== 'room' && moves.length > 0 ? measured(goal, initial, [{ moves }]) : [now, now];
  const hasGained = compared(since, first) < 0;
  // The last moves of a plan may only settle the pods that made way.
  if (hasGained && change === 0) return undefined;
  const isMet =
    goal.kind === 'rebalance'
      ? compared(now, goal.promised) <= 0
      : hasGained || now.every((value) => value === 0);
  return { isMet, why: WORDS[goal.kind][isMet ? 0 : 1] };
}

function compared(a: Measure, b: Measure): number {
  return a.map((value, i) => value - b[i]).find(Boolean) ?? 0;
}

/** @returns the measure before and after the slots */
function measured(goal: RunGoal, snapshot: Snapshot, slots: Slots): Measure[] {
  const plan = { slots: slots.map(({ moves }) => ({ moves: [...moves] })) };
  if (goal.kind === 'network')
    return [snapshot, applyPlan(snapshot, plan)].map((each) => [
      policyCost({ ...each, facts: { targets: goal.targets } }, goal.strategy),
    ]);
  if (goal.kind === 'room') return podsWithoutRoom(goal, snapshot, plan);
  const indexed = indexSnapshot(snapshot);
  const { counts } = faultsOf(snapshot, indexed, replay(indexed, plan));
  return (['before', 'after'] as const).map((side) => FAULTS.map((fault) => counts[fault][side]));
}

function podsWithoutRoom(
  goal: Extract<RunGoal, { kind: 'room' }>,
  snapshot: Snapshot,
  plan: { slots: { moves: Move[] }[] },
): Measure[] {
  // The run itself cordons the nodes on which it makes room.
  const nodes = snapshot.nodes.map((node) =>
    goal.nodes.includes(node.name)
      ? {
          ...node,
          unschedulable: false,
          taints: node.taints?.filter(({ key }) => key !== 'node.kubernetes.io/unschedulable'),
        }
      : node,
  );
  const indexed = indexSnapshot({ ...snapshot, nodes });
  const all = new Set(nodes.map(({ name }) => name));
  const [before, after] = [[], replay(indexed, plan)].map((moves) => new Scenarios(indexed, {}, moves, all));
  const pods = snapshot.workloads
    .filter((each) => goal.pending.includes(ownerOfPart(workloadKey(each))))
    .flatMap((each) => {
      const workload = indexed.findWorkload(workloadKey(each)) as number;
      return Array.from({ length: each.pending ?? 0 }, () => ({
        workload,
        volumes: indexed.workloads[workload].volumes,
      }));
    });
  const rolling = before.rolling.filter((w) => goal.rollouts.includes(ownerOfPart(indexed.workloads[w].key)));
  const stuck = (scenarios: Scenarios): number => rolling.filter((w) => !scenarios.canSurge(w)).length;
  return [
    [pods.length, stuck(before)],
    [after.pendingAfterGrowth(pods).length, stuck(after)],
  ];
}
