/** Decides when continuous consolidation acts, so that it does not chase noise. */
import { billOf } from '../model/bill/statement.ts';
import type { Plan } from '../model/plan.ts';
import type { PlanRequest } from '../model/read-question.ts';
import { occupiedNodes, totalReplicas } from '../model/replicas/placement.ts';
import { nodesToRemove } from '../model/scheduling/removable.ts';
import { workloadKey } from '../model/snapshot.ts';
import { ownerKey } from './rebind.ts';
import { type Solve, type Solved, solveWithinLimits } from './solve-request.ts';

/** Nodes that every plan since a time could remove. Times are milliseconds since 1970, and durations milliseconds. */
export interface Surplus {
  readonly nodes: readonly string[];
  readonly since: number;
  /** Whether the wait has started again for a better plan. */
  readonly isRenewed?: true;
}

export interface Damping {
  /** How long nodes must have been surplus. */
  readonly surplusFor: number;
  /** How long a workload stays in place after a move. */
  readonly cooldown: number;
  readonly movesLeft: number;
  /** Whether nodes that are already empty are removed. */
  readonly removesIdle: boolean;
}

export interface History {
  readonly surplus?: Surplus | undefined;
  /** The last move of each workload. */
  readonly movedAt?: Readonly<Record<string, number>> | undefined;
}

export interface Decision {
  /** To remember for the next cycle. */
  readonly surplus?: Surplus;
  /** The plan to apply now. Its request keeps every node that is not surplus. */
  readonly due?: Solved;
}

/**
 * The share of the best saving that the surplus nodes must still give. Otherwise the wait starts again, because a poor
 * plan would restart pods and then hold them in their cooldown. That happens whenever an autoscaler has removed some of
 * the nodes, but only once for a better plan, so that recurring dips cannot put off a saving for ever.
 */
const WORTH_FOLLOWING = { afterRemoval: 0.75, otherwise: 0.5 };

/**
 * Plans one cycle. Equivalent nodes take turns in successive plans, so the first plan's nodes are followed: later plans may only choose
 * among them, and those that become needed drop out.
 */
export async function decide(
  request: PlanRequest,
  damping: Damping,
  { surplus, movedAt = {} }: History,
  now: number,
  solve: Solve,
): Promise<Decision> {
  const allowed = withoutRecentMoves(request, damping, { movedAt }, now);
  const removedBy = (plan: Plan) => removedNodes(allowed, plan, damping.removesIdle);
  let solved = await solveWithinLimits(allowed, solve);
  if (removedBy(solved.plan).length === 0) return {};
  let wait: Omit<Surplus, 'nodes'> = { since: now };
  if (surplus !== undefined) {
    const isFollowed = removedBy(solved.plan).every((name) => surplus.nodes.includes(name));
    const followed = isFollowed
      ? solved
      : await solveWithinLimits(keepingAllBut(allowed, surplus.nodes), solve);
    const existing = new Set(request.snapshot.nodes.map(({ name }) => name));
    const isShort = (share: number) => savingOf(followed) < share * savingOf(solved);
    const isOvertaken =
      surplus.nodes.some((name) => !existing.has(name)) && isShort(WORTH_FOLLOWING.afterRemoval);
    if (removedBy(followed.plan).length > 0 && !isOvertaken) {
      if (!surplus.isRenewed && isShort(WORTH_FOLLOWING.otherwise)) wait = { since: now, isRenewed: true };
      else [solved, wait] = [followed, surplus];
    }
  }
  const nodes = removedBy(solved.plan);
  const due = { plan: solved.plan, request: keepingAllBut(solved.request, nodes) };
  return { surplus: { ...wait, nodes }, ...(now - wait.since >= damping.surplusFor && { due }) };
}

function savingOf({ plan }: Solved): number {
  return Number(billOf(plan).saved);
}

/** The request within the cooldown and the moves that are left. */
export function withoutRecentMoves(
  { snapshot, options }: PlanRequest,
  { movesLeft, cooldown }: Damping,
  { movedAt = {} }: History,
  now: number,
): PlanRequest {
  const isRecent = (owner: string): boolean => now - (movedAt[owner] ?? -Infinity) < cooldown;
  const recent = snapshot.workloads.map(workloadKey).filter((key) => isRecent(ownerKey(key)));
  const workloads = [...(options.exclude?.workloads ?? []), ...recent];
  // A plan never has more moves than replicas. The cap keeps the request equal, and its plan cached, while `movesLeft` is ample.
  const replicas = totalReplicas(snapshot.workloads);
  const maxMoves = Math.max(0, Math.min(movesLeft, options.maxMoves ?? replicas));
  return { snapshot, options: { ...options, maxMoves, exclude: { ...options.exclude, workloads } } };
}

function keepingAllBut({ snapshot, options }: PlanRequest, nodes: readonly string[]): PlanRequest {
  const others = snapshot.nodes.map(({ name }) => name).filter((name) => !nodes.includes(name));
  return {
    snapshot,
    options: { ...options, keep: { nodes: [...new Set([...(options.keep?.nodes ?? []), ...others])] } },
  };
}

function removedNodes({ snapshot }: PlanRequest, plan: Plan, removesIdle: boolean): string[] {
  const candidates = removesIdle ? new Set(snapshot.nodes.map(({ name }) => name)) : occupiedNodes(snapshot);
  return nodesToRemove(plan).filter((name) => candidates.has(name));
}
