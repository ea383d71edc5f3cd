import { answerCheck } from '../../src/model/check/answer.ts';
import { Plan } from '../../src/model/plan.ts';
import type { Seen } from '../cluster/source.ts';
import type { Commission } from '../execute/journal/journal.ts';
import { commissionOf } from '../execute/plan/commission.ts';
import { lastingOptions, renamed } from '../execute/plan/slot-check.ts';
import type { AgentConfig } from './config.ts';
import type { Order } from './ledger.ts';
import { objections } from './policy.ts';

/** What a plan comes to in this cluster. */
export interface Judged {
  readonly commission: Commission;
  readonly places: Order['places'];
  readonly moves: number;
}

const MOST = 10;

/**
 * Judges what a service says is an approved plan. Of it only the moves count, and options that hold them to more: which nodes get empty, and what
 * may be done at all, is said by this cluster and by its own policy.
 * @param movedToday replicas that were moved in the last 24 hours
 * @returns why it is not carried out, where it is not
 */
export function judge(
  given: unknown,
  { snapshot }: Pick<Seen, 'snapshot'>,
  { policy, prices, terms }: Pick<AgentConfig, 'policy' | 'prices' | 'terms'>,
  movedToday: number,
): Judged | string {
  const read = Plan.safeParse(given);
  if (!read.success) return 'this agent does not understand the plan: it may be older than the service';
  const plan = read.data;
  const refused = objections(policy, plan.slots, movedToday);
  if (refused.length > 0) return `the policy of the cluster does not allow it: ${refused.join('; ')}`;
  const { ignorePriorityBelow: _, ...kept } = lastingOptions(plan);
  const options = { ...kept, allowRecreate: policy.allowRecreate ?? false };
  const slots = plan.slots.map(({ moves }) => ({ moves: renamed(moves, snapshot) }));
  const { violations, total, recomputed } = answerCheck(snapshot, options, { slots });
  if (total > 0) {
    const named = violations.slice(0, MOST).map(({ slot, message }) => `slot ${slot}: ${message}`);
    const more = total > MOST ? [`and ${total - MOST} more`] : [];
    return `it does not fit the cluster as it is now: ${[...named, ...more].join('; ')}`;
  }
  const emptied = plan.slots.map(({ moves }, i) => ({ moves, emptied: recomputed.slots[i]?.emptied ?? [] }));
  const moving = new Set(slots.flatMap(({ moves }) => moves.map(({ workload }) => workload)));
  return {
    commission: { ...commissionOf({ ...plan, slots: emptied }, snapshot, prices), options, terms },
    places: Object.fromEntries(
      recomputed.placement
        .filter(({ workload }) => moving.has(workload))
        .map(({ workload, nodes }) => [workload, nodes]),
    ),
    moves: plan.slots.flatMap(({ moves }) => moves).length,
  };
}
