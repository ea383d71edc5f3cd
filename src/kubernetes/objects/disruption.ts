/** What a NodePool lets Karpenter disrupt, and which nodes Karpenter will replace of its own accord. */
import type { Node } from 'kubernetes-types/core/v1';
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { parseTimestamp } from '../../model/values/timestamp.ts';
import { LEAVING_TAINTS } from '../input/annotations.ts';
import { parseDuration } from '../input/duration.ts';
import { lastFiring } from './cron.ts';
import { NODE_POOL } from './node-pool.ts';

export type DisruptionReason = 'Underutilized' | 'Empty' | 'Drifted';

export interface ActiveBudget {
  /** How many nodes may be disrupted at once. Infinite if no budget is active. */
  readonly limit: number;
  /** The pool's nodes that use up the budget now: those that are not Ready or are being removed. */
  readonly disrupting: readonly string[];
  /** How many more nodes may be disrupted now. */
  readonly allowed: number;
  /** The schedule of the strictest budget, if it has one. */
  readonly schedule?: string;
}

/** The pool's budgets for a reason. Without any, Karpenter's default applies. */
export function budgetsFor(pool: object, reason: DisruptionReason): JsonRecord[] {
  const { budgets = [{}] } = recordAt(pool, 'spec', 'disruption');
  return recordsIn(budgets).filter(
    ({ reasons }) => !Array.isArray(reasons) || reasons.length === 0 || reasons.includes(reason),
  );
}

/**
 * The strictest budget that is active at a time, counted as Karpenter counts it (`BuildDisruptionBudgetMapping`).
 * A percentage is of the initialized nodes, rounded up. A budget that cannot be read allows nothing.
 * @param nodes the Nodes of the cluster, of any pool
 */
export function activeBudget(
  pool: object,
  nodes: readonly Node[],
  reason: DisruptionReason,
  nowMs: number,
): ActiveBudget {
  const { name } = recordAt(pool, 'metadata');
  const own = nodes.filter(
    ({ metadata }) =>
      metadata?.labels?.[NODE_POOL] === name && metadata?.labels?.['karpenter.sh/initialized'] === 'true',
  );
  const [strictest = { limit: Number.POSITIVE_INFINITY }] = budgetsFor(pool, reason)
    .map((budget) => ({
      limit: limitOf(budget, own.length, nowMs),
      ...(budget['schedule'] !== undefined && { schedule: String(budget['schedule']) }),
    }))
    .filter(({ limit }) => Number.isFinite(limit))
    .sort((a, b) => a.limit - b.limit);
  const disrupting = own.filter(isDisrupting).map(({ metadata }) => metadata?.name ?? '');
  return { ...strictest, disrupting, allowed: Math.max(0, strictest.limit - disrupting.length) };
}

function limitOf({ nodes = '10%', schedule, duration }: JsonRecord, size: number, nowMs: number): number {
  if (schedule !== undefined || duration !== undefined) {
    const end = lastFiring(String(schedule), nowMs) + (parseDuration(String(duration)) ?? Number.NaN);
    if (Number.isNaN(end)) return 0;
    if (end <= nowMs) return Number.POSITIVE_INFINITY;
  }
  const [, count = 0, percent] = /^(\d+)(%?)$/.exec(String(nodes)) ?? [];
  return percent ? Math.ceil((Number(count) * size) / 100) : Number(count);
}

function isDisrupting({ metadata, spec, status }: Node): boolean {
  return (
    Boolean(metadata?.deletionTimestamp) ||
    recordsIn(spec?.taints).some(({ key }) => LEAVING_TAINTS.has(String(key))) ||
    !hasCondition(status, 'Ready')
  );
}

function hasCondition(status: unknown, type: string): boolean {
  return recordsIn(recordAt(status)['conditions']).some(
    (condition) => condition['type'] === type && condition['status'] === 'True',
  );
}

/** A pod that arrives closer to its node's expiry restarts twice for a short saving. */
const EXPIRY_HORIZON_MS = 6 * 3_600_000;

/**
 * Why Karpenter is about to replace a node. Expiry is near in the last six hours, or the last tenth of a shorter life.
 * @param claim the node's NodeClaim, if it is known
 * @param nowMs 0 if unknown
 */
export function replacementCause(
  node: unknown,
  claim: JsonRecord | undefined,
  pool: JsonRecord | undefined,
  nowMs: number,
): 'drifted' | 'expiring' | undefined {
  // A pool that never lets drifted nodes go keeps them in service.
  const isHeld = budgetsFor(pool ?? {}, 'Drifted').some(
    ({ nodes, schedule }) => /^0+%?$/.test(String(nodes)) && schedule === undefined,
  );
  if (hasCondition(claim?.['status'], 'Drifted') && !isHeld) return 'drifted';
  const { expireAfter } = claim ? recordAt(claim, 'spec') : recordAt(pool, 'spec', 'template', 'spec');
  const life = parseDuration(String(expireAfter)) ?? Number.NaN;
  const left = parseTimestamp(recordAt(claim ?? node, 'metadata')['creationTimestamp']) + life - nowMs;
  return nowMs > 0 && left <= Math.min(EXPIRY_HORIZON_MS, life / 10) ? 'expiring' : undefined;
}
