/** What it means for a plan to break each safeguard. */

import { stillHolds } from '../later-checks/later-check.ts';
import { forbiddenRemovals } from '../later-checks/removals.ts';
import { scopeOf } from '../later-checks/run-scope.ts';
import { movesOf } from '../later-checks/slot-check.ts';
import { effectsOf } from '../model/advice/effects.ts';
import { applyPlan } from '../model/apply-plan.ts';
import { checkPlan, checkRule } from '../model/check/index.ts';
import { placesToday } from '../model/check/taken-places.ts';
import { NOWHERE } from '../model/check/would-fit.ts';
import { inForce, targetNodes } from '../model/options/in-force.ts';
import { isPlaceholder } from '../model/options/placeholders.ts';
import type { Guard } from '../model/options/roles.ts';
import { resolveExclusion } from '../model/options/taking-part.ts';
import type { Options, ResolvedOptions } from '../model/options.ts';
import { nodesToRemove } from '../model/plan/removable.ts';
import type { Plan } from '../model/plan.ts';
import { waitingReplicas } from '../model/replicas/waiting.ts';
import { countsOf } from '../model/snapshot/placement.ts';
import type { Snapshot } from '../model/snapshot.ts';
import type { Rule } from '../model/violation.ts';
import { protectedChanges } from './protected.ts';

/** A plan beside the request that it would have had without its loosened safeguards. */
export interface Guarded {
  readonly plan: Plan;
  readonly snapshot: Snapshot;
  /** Those of that request, with its defaults. */
  readonly wanted: Options;
  /** The plan's options with the safeguards of that request. */
  readonly options: ResolvedOptions;
  /** What the plan's own request has stated. */
  readonly asked: Options;
}

/** These have no default, and can be read from the plan without the checker. */
export const DIRECT_CHECKS = {
  include: (plan, { include }, snapshot) => changesListed(plan, snapshot, { include }),
  exclude: (plan, { exclude }, snapshot) => changesListed(plan, snapshot, { exclude }),
  keep: (plan, { keep }, snapshot) => changesListed(plan, snapshot, { keep }),
  maxMoves: ({ objective }, { maxMoves = Infinity }) => objective.moves > maxMoves,
  maxSlots: ({ slots }, { maxSlots = Infinity }) => slots.length > maxSlots,
  maxDowntime: ({ downtime }, { maxDowntime = Infinity }) => downtime > maxDowntime,
} satisfies Partial<Record<Guard, (plan: Plan, standing: Options, snapshot: Snapshot) => boolean>>;

/** A new guard fails the type check until it has a check here or above. */
export const CHECKS: Record<Exclude<Guard, keyof typeof DIRECT_CHECKS>, (guarded: Guarded) => boolean> = {
  // A reserve that is relaxed for a forced goal keeps all other nodes, because no saving may cost it.
  reserve: (guarded) => removesKept(guarded) || lacksReserve(guarded),
  spread: breaksSpread,
  keepZoneBalance: breaksSpread,
  borders: (guarded) => breaks(guarded, 'node-affinity'),
  pins: (guarded) =>
    breaks(guarded, 'movable') || forbiddenRemovals(guarded.plan, guarded.snapshot).length > 0,
  spot: (guarded) => breaks(guarded, 'spot-allowed', 'spot-share'),
  budgets: (guarded) => breaks(guarded, 'nodes-per-slot', 'replicas-per-slot', 'workload-per-slot'),
  latency: (guarded) => breaks(guarded, 'latency', 'path-latency'),
  keepLoad: (guarded) => breaks(guarded, 'replica-load'),
  headroom: (guarded) => breaks(guarded, 'headroom'),
  gpuHeadroom: (guarded) => breaks(guarded, 'gpu-headroom'),
  bandwidthHeadroom: (guarded) => breaks(guarded, 'bandwidth', 'uplink-bandwidth'),
  // The rule counts nodes in use. The empty nodes that a minimum needs are among the kept ones.
  pools: (guarded) => breaks(guarded, 'pool-minimum') || removesKept(guarded),
  keepRoom: takesPlaces,
  holdLocations: lacksHolds,
  ignorePriorityBelow: displacesPods,
};

/** A listed node must also stay if it is empty. */
function changesListed(plan: Plan, snapshot: Snapshot, list: Options): boolean {
  const nodes = [...(list.keep?.nodes ?? []), ...resolveExclusion(snapshot, list).nodes];
  const scope = { ...scopeOf(plan, snapshot), drain: nodesToRemove(plan) };
  return protectedChanges({ ...list, keep: { nodes } }, snapshot, movesOf(plan.slots), scope, '').length > 0;
}

function breaks({ plan, snapshot, options }: Guarded, ...rules: Rule[]): boolean {
  return rules.some((rule) => checkRule(rule, snapshot, options, plan).length > 0);
}

function removesKept({ plan, wanted }: Guarded): boolean {
  return nodesToRemove(plan).some((node) => wanted.keep?.nodes.includes(node));
}

function lacksReserve({ plan, snapshot, options }: Guarded): boolean {
  const check = stillHolds(snapshot, { ...plan, options });
  return 'errors' in check || check.violations.some(({ rule }) => rule === 'reserve');
}

function breaksSpread(guarded: Guarded): boolean {
  const { plan, options, asked } = guarded;
  // The search finds the levels that are relaxed for a forced goal, unless the request has named exceptions itself.
  const { spreadExceptions } = asked.spreadExceptions ? options : plan.options;
  const excepted = { ...options, ...(spreadExceptions && { spreadExceptions }) };
  return breaks({ ...guarded, options: excepted }, 'keep-spread', 'keep-majority');
}

/** A drain, a repair or a target may take the place of a pending pod. A saving beside a drain may not. */
function takesPlaces({ plan, snapshot: given, wanted, options }: Guarded): boolean {
  const { drain, repair, target, keepRoom, makeRoom } = options;
  const removed = new Set(nodesToRemove(plan));
  const isForced = repair || target || (drain && removed.isSubsetOf(new Set(drain.nodes)));
  if (!wanted.keepRoom || keepRoom || makeRoom || isForced) return false;
  const before = inForce(given, options, targetNodes(plan));
  const pods = [...waitingReplicas(before)].flatMap(([workload, count]) =>
    Array.from({ length: count }, () => ({ workload, node: NOWHERE })),
  );
  const today = placesToday(before, options, pods);
  const { workloads } = applyPlan(before, plan);
  const nodes = before.nodes.filter(({ name }) => !removed.has(name));
  return placesToday({ ...before, nodes, workloads }, options, today).length < today.length;
}

/** A plan that needs no hold loses nothing without the option. */
function lacksHolds(guarded: Guarded): boolean {
  const { plan, snapshot, options } = guarded;
  if (!options.holdLocations || plan.options.holdLocations) return false;
  const { holds } = effectsOf(checkPlan(snapshot, options, { slots: plan.slots, reserve: plan.reserve }));
  return Boolean(holds?.workloads.length) || lacksReserve(guarded);
}

/** Whether the plan needs the room or the nodes of pods that only its own request counts as placeholders. */
function displacesPods({ plan, snapshot, options }: Guarded): boolean {
  const { ignorePriorityBelow } = plan.options;
  const ignored = snapshot.workloads.filter(
    (each) => isPlaceholder(each, ignorePriorityBelow) && !isPlaceholder(each, options.ignorePriorityBelow),
  );
  if (ignored.length === 0) return false;
  const closed = new Set([...nodesToRemove(plan), ...(options.drain?.nodes ?? [])]);
  if (ignored.some((each) => !closed.isDisjointFrom(countsOf(each)))) return true;
  const [counting, ignoring] = [options, { ...options, ignorePriorityBelow }].map((under) => {
    const check = stillHolds(snapshot, { ...plan, options: under });
    return 'errors' in check ? Infinity : check.total;
  });
  return counting === Infinity || counting > ignoring;
}
