/**
 * The plans of `policy.rebalance`, and their turn beside consolidation. Consolidation keeps what they gain in zones and
 * latency, by its rules. They in turn spread pods within a zone only if consolidation would then empty no node.
 */

import { missedIn } from '../../src/later-checks/held-limits.ts';
import { movesOf } from '../../src/later-checks/slot-check.ts';
import { applyPlan } from '../../src/model/apply-plan.ts';
import { derived } from '../../src/model/options/inherit.ts';
import type { Plan } from '../../src/model/plan.ts';
import type { PlanRequest } from '../../src/model/read-request.ts';
import { occupiedNodes } from '../../src/model/snapshot/placement.ts';
import { someOf } from '../../src/model/values/prose.ts';
import {
  type Damping,
  type Decision,
  decide,
  type History,
  withoutRecentMoves,
} from '../../src/planning/damping.ts';
import type { Solve, Solved } from '../../src/planning/solve-request.ts';
import { withoutNodes } from './budgets.ts';
import type { Reason } from './reasons.ts';

export interface Turn extends Decision {
  /** The plan to apply in place of `due`. */
  readonly rebalance?: Solved;
  /** Why the agent does not rebalance yet. */
  readonly waits?: Reason;
}

export class Rebalancing {
  /** Under churn there is always something to rebalance, so a due consolidation gets every second turn. */
  #wasLast = false;
  /** A plan may wait for its approval, so its turn is over only once pods have moved. */
  #offered = { isRebalance: false, lastMove: 0 };
  readonly #isReserveStated: boolean;

  /** @param isReserveStated false if a request's reserve is only the default for savings, with the peaks of HPAs */
  constructor(isReserveStated: boolean) {
    this.#isReserveStated = isReserveStated;
  }

  /** As `decide`. @param window why no run may start now */
  async decide(
    request: PlanRequest,
    damping: Damping,
    history: History,
    now: number,
    solve: Solve,
    window: Reason | undefined,
  ): Promise<Turn> {
    const { snapshot, options } = request;
    const occupied = occupiedNodes(snapshot);
    const { reserve: _, ...unreserved } = options;
    const own = this.#isReserveStated ? request : { snapshot, options: unreserved };
    const { plan: wanted } = await rebalanced(own, solve);
    // The nodes of a zone that is back look idle until the pods may return. Filling them would let another zone's nodes go.
    const awaited = isUrgent(wanted) ? targetsOf(wanted).difference(occupied) : [];
    const decision = await decide(withoutNodes(request, [...awaited]), damping, history, now, solve);
    const lastMove = Math.max(0, ...Object.values(history.movedAt ?? {}));
    if (lastMove > this.#offered.lastMove) this.#wasLast = this.#offered.isRebalance;
    this.#wasLast &&= wanted.slots.length > 0;
    this.#offered = { isRebalance: false, lastMove };
    if (wanted.slots.length === 0 || (this.#wasLast && decision.due)) return decision;
    if (window) return { ...decision, waits: { ...window, detail: `${UNEVEN}, but ${window.detail}` } };
    const allowed = await rebalanced(withoutRecentMoves(own, damping, history, now), solve);
    if (allowed.plan.slots.length === 0) return { ...decision, waits: dampedBy(damping, wanted) };
    const rebalance = isUrgent(allowed.plan)
      ? allowed
      : !decision.surplus && (await lasting(allowed, request, solve));
    if (!rebalance) return decision;
    this.#offered.isRebalance = true;
    return { ...decision, rebalance };
  }
}

/** For an agent without `policy.rebalance`: says so if that would meet a latency limit that is missed now. */
export async function rebalanceAdvice(
  { snapshot, options }: PlanRequest,
  isReserveStated: boolean,
  solve: Solve,
): Promise<Reason | undefined> {
  const missed = snapshot.calls || snapshot.paths ? [...missedIn(snapshot)] : [];
  if (missed.length === 0) return undefined;
  const { reserve: _, ...unreserved } = options;
  const own = isReserveStated ? options : unreserved;
  for (const [tried, settings] of [
    [own, 'policy.rebalance: true'],
    [{ ...own, latencyIn: 'end' }, 'policy.rebalance: true with planning.latencyIn: end'],
  ] as const) {
    const { plan } = await rebalanced({ snapshot, options: tried }, solve);
    const { before = 0, after = 0 } = plan.objective.faults?.missedLimits ?? {};
    if (after < before)
      return {
        code: 'Policy',
        detail: `latency limits are missed (${someOf(missed)}); ${settings} would meet ${before - after} of ${before}`,
      };
  }
  return undefined;
}

const UNEVEN = 'pods can be rebalanced';

function dampedBy({ movesLeft }: Damping, { objective }: Plan): Reason {
  return movesLeft < objective.moves
    ? { code: 'MovesPerDay', detail: `${UNEVEN}, but too few of the day's moves are left` }
    : { code: 'Cooldown', detail: `${UNEVEN}, but their workloads have moved recently` };
}

async function rebalanced({ snapshot, options }: PlanRequest, solve: Solve): Promise<Solved> {
  const request: PlanRequest = { snapshot, options: derived(options, { rebalance: true }) };
  return { request, plan: await solve(request) };
}

/** Whether a plan gains something that consolidation must then keep. */
function isUrgent({ objective: { faults } }: Plan): boolean {
  return [faults?.missedLimits, faults?.sharingZone].some((count) => count && count.after < count.before);
}

function targetsOf({ slots }: Plan): Set<string> {
  return new Set(movesOf(slots).map(({ to }) => to));
}

/** The plan, or else one without the empty nodes, unless consolidation would then empty a node. */
async function lasting(
  found: Solved,
  { snapshot, options }: PlanRequest,
  solve: Solve,
): Promise<Solved | undefined> {
  const lasts = async ({ plan }: Solved): Promise<boolean> => {
    if (plan.slots.length === 0) return false;
    const next = await solve({ snapshot: applyPlan(snapshot, plan), options });
    return next.slots.every(({ emptied }) => emptied.length === 0);
  };
  if (await lasts(found)) return found;
  const empty = new Set(snapshot.nodes.map(({ name }) => name)).difference(occupiedNodes(snapshot));
  const narrower = await rebalanced(withoutNodes(found.request, [...empty]), solve);
  return (await lasts(narrower)) ? narrower : undefined;
}
