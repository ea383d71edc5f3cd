import { money } from '../../../src/model/decimal.ts';
import type { Options } from '../../../src/model/options.ts';
import { occupiedNodes } from '../../../src/model/replicas/placement.ts';
import { workloadKey } from '../../../src/model/snapshot.ts';
import { counted } from '../../../src/model/values/counted.ts';
import type { Violation } from '../../../src/model/violation.ts';
import { embedded } from '../../planner/embedded.ts';
import { podKey } from '../observe/lookup.ts';
import { movesOf, project, type RunSlot, withoutPods } from './approval.ts';
import { pinReplicas } from './capabilities.ts';
import { withinReserve } from './reserve.ts';
import { placementOf } from './run-spec.ts';
import { sinceStart } from './run-start.ts';
import type { Blocker, Situation } from './situation.ts';
import { brokenBy } from './slot-check.ts';

/** The rest of a run, as it can be applied now. */
export interface Repaired {
  /** Accepted by the checker. */
  readonly slots: readonly RunSlot[];
  readonly deferred: readonly RunSlot[];
  /** Nodes that these slots do not empty. */
  readonly skipped: ReadonlyMap<string, Blocker>;
  /** Nodes that host pods afterwards. */
  readonly inUse: ReadonlySet<string>;
  /** How the cluster has drifted from the plan. Empty when no repair was needed. */
  readonly drift: readonly string[];
  /** A temporary blocker that the run should wait for. */
  readonly waitsFor: string | undefined;
}

/** About half a second for each search, well within a lease renewal. */
const WORK_LIMIT = 500_000;

/** Keeps as much of the plan as still holds, and finds moves for whatever else is on the nodes to empty. */
export async function repair(situation: Situation): Promise<Repaired> {
  const { intent, drain, blockers, pinned, isSettling, movesLeft } = situation;
  const drift = [
    ...[...blockers].map(([node, { why }]) => `${node}: ${why}`),
    ...violationsOf(situation, intent).map(({ slot, message }) => `slot ${slot}: ${message}`),
    ...leftOver(situation, intent).map((node) => `${node} has pods that the plan does not move`),
    ...(movesOf(intent).length > movesLeft ? ['the limit on extra moves (--extra-moves) is reached'] : []),
  ];
  const slots = drift.length === 0 ? intent : await search(situation);
  const inUse = inUseAfter(situation, slots);
  const noWay = {
    why: `found no way to empty it at a saving within the ${counted(movesLeft, 'moves')} left`,
    isTemporary: isSettling,
  };
  const skipped = new Map(
    drain.filter((node) => inUse.has(node)).map((node) => [node, blockers.get(node) ?? noWay]),
  );
  const moving = new Set(movesOf(slots).map(podKey));
  const isReached = skipped.size === 0 && situation.approval.drain.length > 0;
  const deferred = isReached ? [] : withoutPods(intent, (move) => moving.has(podKey(move)));
  const pending =
    drain.length > 0
      ? [...skipped].map(([node, each]) => ({ ...each, why: `${node}: ${each.why}` }))
      : movesOf(deferred).map((move) => pinned.get(podKey(move)));
  const lastSlot = new Map(slots.flatMap(({ moves }, i) => moves.map(({ from }) => [from, i] as const)));
  return {
    slots: slots.map(({ moves }, i) => ({
      moves,
      emptied: drain.filter((node) => !inUse.has(node) && lastSlot.get(node) === i),
    })),
    deferred,
    skipped,
    inUse,
    drift,
    waitsFor: pending.find((each) => each?.isTemporary)?.why,
  };
}

async function search(situation: Situation): Promise<readonly RunSlot[]> {
  const { intent, snapshot, blockers, pinned } = situation;
  const { drain, required = [], saving } = situation.approval;
  // Moving pods off a node that stays would disrupt them for nothing.
  const kept = withoutPods(intent, (move) => blockers.has(move.from) || pinned.has(podKey(move)));
  const base = isValid(situation, kept) ? kept : await reachable(situation, kept);
  if (drain.length === 0) return base;
  const candidates = [await withDrain(situation, base)];
  if (base.length > 0 && leftOver(situation, candidates[0]).length > 0)
    candidates.push(await withDrain(situation, []));
  const safe = candidates.map((candidate) => {
    const slots = pruned(situation, candidate);
    const part = withinReserve(situation, slots);
    return part === slots || isValid(situation, part) ? part : [];
  });
  const scored = [[], ...safe].map((slots) => {
    const inUse = inUseAfter(situation, slots);
    // Without prices, the approved nodes are all there is to go by.
    const unmet = (saving?.prices ? required : drain).filter((node) => inUse.has(node)).length;
    const cost = snapshot.nodes.reduce(
      (sum, { name, pricePerHour = 0 }) => (inUse.has(name) ? sum + money(pricePerHour) : sum),
      0n,
    );
    return { slots, unmet, cost };
  });
  return scored.sort((a, b) => a.unmet - b.unmet || Number(a.cost - b.cost))[0].slots;
}

/** As much of the slots' final placement as can be reached in any order. */
async function reachable(situation: Situation, slots: readonly RunSlot[]): Promise<readonly RunSlot[]> {
  const { snapshot } = situation;
  const nodes = new Set(snapshot.nodes.map(({ name }) => name));
  const possible = withoutPods(slots, ({ to }) => !nodes.has(to));
  const target = placementOf(movesOf(possible), project(snapshot, possible));
  return target.length === 0 ? [] : extend(situation, [], { strategy: 'target', target });
}

async function withDrain(situation: Situation, base: readonly RunSlot[]): Promise<readonly RunSlot[]> {
  const nodes = leftOver(situation, base);
  if (nodes.length === 0) return base;
  const keep = [...inUseAfter(situation, base)].filter((node) => !nodes.includes(node));
  return extend(situation, base, { drain: { nodes }, keep: { nodes: keep } });
}

/** Appends what the solver finds for the cluster as it is after `base`. */
async function extend(
  situation: Situation,
  base: readonly RunSlot[],
  goal: Options,
): Promise<readonly RunSlot[]> {
  const { options, approval, movesLeft, intent } = situation;
  const moved = new Set(movesOf(base).map(podKey));
  const after = pinReplicas(project(situation.snapshot, base), (workload, { name }) =>
    moved.has(podKey({ workload: workloadKey(workload), replica: name })) ? 'already moved' : undefined,
  );
  const closed = new Set(goal.drain ? approval.drain : []);
  const snapshot = {
    ...after,
    nodes: after.nodes.map((node) => (closed.has(node.name) ? { ...node, unschedulable: true } : node)),
  };
  const limits = {
    maxMoves: Math.min(movesLeft - movesOf(base).length, 1_000_000),
    maxDowntime: Math.max(0, downtimeOf(intent) - downtimeOf(base)),
    workLimit: WORK_LIMIT,
  };
  const budgets = { ...approval.limits?.budgets };
  // The solver takes the half-moved cluster for the start, and would preserve a spread that the run itself made.
  const isHalfway = base.length > 0 || situation.start().moves.length > 0;
  for (const relaxed of isHalfway ? [{ keepSpread: false }, {}] : [{}]) {
    const plan = await embedded.plan({
      snapshot,
      options: { ...options, ...limits, budgets, ...relaxed, ...goal },
    });
    const slots = [...base, ...plan.slots];
    if (isValid(situation, slots)) return slots;
  }
  return base;
}

/** Without the moves off nodes that stay in use anyway. */
function pruned(situation: Situation, slots: readonly RunSlot[]): readonly RunSlot[] {
  const staying = new Set(leftOver(situation, slots));
  const fewer = withoutPods(slots, ({ from }) => staying.has(from));
  return staying.size > 0 && isValid(situation, fewer) ? fewer : slots;
}

/** Slots are judged whole. The checker covers every order of a slot's moves, and so every split into batches. */
function violationsOf({ snapshot, start, options }: Situation, slots: readonly RunSlot[]): Violation[] {
  // The checker caps both at the number of movable pods. A run has its own allowance.
  const violations = brokenBy(slots, snapshot, options).filter(
    ({ rule }) => rule !== 'max-moves' && rule !== 'slot-used',
  );
  return sinceStart(violations, slots, start, options);
}

export function isValid(situation: Situation, slots: readonly RunSlot[]): boolean {
  return movesOf(slots).length <= situation.movesLeft && violationsOf(situation, slots).length === 0;
}

function downtimeOf(slots: readonly RunSlot[]): number {
  return movesOf(slots).filter(({ mode }) => mode === 'recreate').length;
}

/** Nodes that could be emptied and are not. */
function leftOver(situation: Situation, slots: readonly RunSlot[]): string[] {
  const inUse = inUseAfter(situation, slots);
  return situation.drain.filter((node) => inUse.has(node) && !situation.blockers.has(node));
}

function inUseAfter({ snapshot }: Situation, slots: readonly RunSlot[]): Set<string> {
  return occupiedNodes(project(snapshot, slots));
}
