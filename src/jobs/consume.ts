import type { StepMessage } from '../store/due-jobs.ts';
import { LEASE } from '../store/job-steps.ts';
import { delaySeconds } from './backoff.ts';
import { runStep } from './run-step.ts';
import type { Runner } from './runner.ts';

/** The retry delay in seconds for a step that could not start. */
const BUSY_DELAY_SECONDS = 1;

/**
 * An isolate has 128 MB in total, so it runs one step at a time. The turn expires, because Cloudflare
 * ends an invocation at a resource limit without running `finally`.
 */
let busyUntil = 0;

/** Handles a batch of queue messages. Losing one is harmless, because the dispatcher sends it again. */
export async function consume(
  runner: Runner,
  queue: Queue<StepMessage>,
  { messages }: MessageBatch<StepMessage>,
): Promise<void> {
  for (const message of messages) {
    if (runner.now() < busyUntil) {
      message.retry({ delaySeconds: BUSY_DELAY_SECONDS });
      continue;
    }
    const until = runner.now() + LEASE;
    busyUntil = until;
    try {
      const next = await runStep(runner, message.body);
      if (next) await queue.send(next, { delaySeconds: delaySeconds(next) });
    } catch (error) {
      runner.onFault(message.body, error);
      message.retry({ delaySeconds: delaySeconds({ ...message.body, faults: message.attempts + 2 }) });
    } finally {
      if (busyUntil === until) busyUntil = 0;
    }
  }
}
