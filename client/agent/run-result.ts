/** Whoever ends the agent's run writes its result into the ledger, before the journal is deleted. */

import { movesOf } from '../../src/later-checks/slot-check.ts';
import { outcomeOf, ROLLED_BACK } from '../claims/result.ts';
import { ApiError } from '../cluster/api-error.ts';
import type { RunContext } from '../execute/context/context.ts';
import { ownFailedStarts } from '../execute/context/failed-starts.ts';
import { approvalOf } from '../execute/journal/approval.ts';
import type { Journal } from '../execute/journal/journal.ts';
import { Failure } from '../terminal/failure.ts';
import { Ledger } from './ledger.ts';
import type { Order } from './ledger-format.ts';
import { isRejected } from './stops.ts';

/** What `endRun` reports. */
interface RunEnd {
  readonly shortfall: string | undefined;
  readonly isFromLoad: boolean;
}

/** Records the result of a run that has passed its last slot. @param lifted the holds to forget in the same write */
export function settleFinished(
  ledger: Ledger,
  order: Order,
  { progress, runSpec }: Journal,
  { shortfall, isFromLoad }: RunEnd,
  lifted: Pick<Order, 'hold' | 'resumesAt'> = {},
): Promise<void> {
  if (progress.isBack) return settleGivenUp(ledger, order, outcomeOf(ROLLED_BACK, shortfall).reason);
  // An outage or a crash during the undo of a failed start leaves no culprit.
  const culprits =
    progress.culprits ??
    ownFailedStarts(progress).map(({ workload, node, why }) => ({ workload, node, why }));
  // A service books the whole promised saving for an applied plan, so for it every shortfall is a failure.
  const isApplied = shortfall === undefined || (isFromLoad && order.claim === 0 && culprits.length === 0);
  // Without a culprit, a named node stays for the pods that have come to it. That says nothing against other plans.
  const onlyDrains = order.toDrain && new Set(approvalOf(runSpec).drain).isSubsetOf(new Set(order.toDrain));
  const cause = { culprits, isFromLoad: isFromLoad || onlyDrains, ...lifted };
  const moves = movesOf(runSpec.slots).length;
  return ledger.settle(order.run, isApplied ? 'applied' : 'failed', shortfall, moves, cause);
}

/** An earlier failure keeps its reason. An earlier success is that of a client that crashed before the run's end. */
async function settleGivenUp(ledger: Ledger, order: Order, reason: string | undefined): Promise<void> {
  if (order.result !== 'failed') await ledger.settle(order.run, 'failed', reason);
}

/** For `resume` and `commit`. They override a hold of the agent, but not a rejection. */
export function recordFinished(context: RunContext, end: RunEnd): Promise<void> {
  return withOrder(context, async (ledger, order) => {
    if (isRejected(order)) return;
    await settleFinished(ledger, order, context.journal, end, { hold: undefined, resumesAt: undefined });
  });
}

/** For `rollback` and `abort`. */
export function recordGivenUp(context: RunContext, reason: string | undefined): Promise<void> {
  return withOrder(context, (ledger, order) => settleGivenUp(ledger, order, reason));
}

/** Calls `write` if the run is the agent's. Only the ledger can tell, because a rollback's journal drops `byAgent`. */
async function withOrder(
  { kube, journal, say }: RunContext,
  write: (ledger: Ledger, order: Order) => Promise<void>,
): Promise<void> {
  const ledger = new Ledger(kube);
  try {
    const order = await ledger.order();
    if (order?.run === journal.progress.run) await write(ledger, order);
  } catch (error) {
    // A damaged or forbidden ledger must not keep anybody from ending a run.
    const isLasting =
      error instanceof ApiError ? !error.isPassing : error instanceof Failure || error instanceof SyntaxError;
    if (!isLasting) throw error;
    say(`Warning: cannot record the result in the agent's state: ${(error as Error).message}`);
  }
}
