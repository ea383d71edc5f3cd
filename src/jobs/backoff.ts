import type { StepMessage } from '../store/due-jobs.ts';

const MAX_DELAY_SECONDS = 300;
const RETRY_PAUSES_MS = [25, 50, 100, 200, 400, 800];

/** How long a message waits: not at all, or 1, 2, 4, … seconds after database faults. */
export function delaySeconds({ faults = 0 }: StepMessage): number {
  return faults === 0 ? 0 : Math.min(MAX_DELAY_SECONDS, 2 ** (faults - 1));
}

/** Retries an idempotent write for about 1.5 seconds. */
export async function withRetries(write: () => Promise<void>): Promise<void> {
  for (const pause of RETRY_PAUSES_MS) {
    try {
      return await write();
    } catch {
      await new Promise((resolve) => setTimeout(resolve, pause));
    }
  }
  return write();
}
