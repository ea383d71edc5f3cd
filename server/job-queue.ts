import { MAX_SMALL_BYTES } from '../src/admission/load.ts';
import { delaySeconds } from '../src/jobs/backoff.ts';
import { runStep } from '../src/jobs/run-step.ts';
import type { Runtime } from '../src/platform/platform.ts';
import { dueTenants, requestBytes, type StepMessage, scheduleStep, takeDue } from '../src/store/due-jobs.ts';
import { Turns } from './turns.ts';

/**
 * Runs job steps with the database as the queue. Tenants take turns step by step, and so do the jobs of each.
 * One more consumer takes only small jobs, which thus never wait for the long step of a large one.
 * @param runLarge runs the steps of large jobs elsewhere
 * @returns a function that starts due steps while there is capacity
 */
export function jobQueue(
  { runner, wakeEvents }: Runtime,
  concurrency: number,
  onFault: (error: unknown) => void,
  runLarge?: (message: StepMessage) => Promise<StepMessage | undefined>,
): () => void {
  const running = new Set<string>();
  const faults = new Map<string, number>();
  const consumers = { any: 0, small: 0 };
  const turns = new Turns();

  async function run(message: StepMessage): Promise<void> {
    // A slow step outlives its lease and becomes due again.
    if (running.has(message.job)) return;
    running.add(message.job);
    const endTurn = turns.begin(message.tenant);
    try {
      const step = { ...message, faults: faults.get(message.job) ?? 0 };
      const isLarge = runLarge && (await requestBytes(runner.db, message)) > MAX_SMALL_BYTES;
      const next = await (isLarge ? runLarge(step) : runStep(runner, step));
      if (next?.faults) faults.set(message.job, next.faults);
      else faults.delete(message.job);
      if (next) await scheduleStep(runner.db, next, runner.now() + 1_000 * delaySeconds(next));
      await wakeEvents();
    } finally {
      endTurn();
      running.delete(message.job);
    }
  }

  async function takeNext(maxBytes?: number): Promise<StepMessage | undefined> {
    for (const tenant of (await dueTenants(runner.db, runner.now())).sort(turns.compare)) {
      const [message] = await takeDue(runner.db, runner.now(), 1, maxBytes, tenant);
      if (message) return message;
    }
    return undefined;
  }

  async function consume(maxBytes?: number): Promise<void> {
    for (;;) {
      // SQLite is synchronous, so let waiting requests in between steps.
      await new Promise((resolve) => setImmediate(resolve));
      const message = await takeNext(maxBytes);
      if (!message) return;
      wake();
      await run(message);
    }
  }

  function wake(): void {
    const kind = consumers.any < concurrency ? 'any' : 'small';
    if (kind === 'small' && consumers.small > 0) return;
    consumers[kind]++;
    consume(kind === 'small' ? MAX_SMALL_BYTES : undefined)
      .catch(onFault)
      .finally(() => consumers[kind]--);
  }

  return wake;
}
