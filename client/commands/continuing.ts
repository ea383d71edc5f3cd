import type { takeOverJournal } from '../execute/executing.ts';
import { Journal } from '../execute/journal/journal.ts';

/**
 * A person's `resume` or `rollback` withdraws a pause, and ends the wait of restarts. That happens once, as the command
 * takes the run over, so that a retry after an outage withdraws no later request.
 */
export function continuing(takeOver: typeof takeOverJournal): typeof takeOverJournal {
  return async (kube, lease) => {
    const journal = await takeOver(kube, lease);
    await Journal.requestAction(kube, '');
    if (journal.progress.failedStarts === undefined) return journal;
    await journal.write({ failedStarts: undefined });
    return journal;
  };
}
