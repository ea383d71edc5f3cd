import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';

/** A webhook misses calls under load, and while its own pod restarts. */
export const WEBHOOK_WAIT_MS = 15_000;
/** A failure this long after the last one begins a new wait. */
const FORGET_MS = 60_000;
const RETRY_MS = 1_000;

/** The API server has stored nothing after such an error. */
export function isUnanswered(error: unknown): error is ApiError {
  return error instanceof ApiError && error.isWebhookFailure;
}

/** Records an unanswered call. @returns whether the write should be tried again */
export function awaitsWebhook(kube: Kube): boolean {
  const [now, known] = [performance.now(), kube.webhookOutage];
  const first = known && now - known.last < FORGET_MS ? known.first : now;
  kube.webhookOutage = { first, last: now };
  return now - first < WEBHOOK_WAIT_MS;
}

/** Ends the wait, once a write has passed that a webhook had missed. */
export function noteAnswer(kube: Kube): void {
  kube.webhookOutage = undefined;
}

/** Repeats a write that a webhook did not answer. It must remove no pod, because no guard runs between the tries. */
export async function withWebhookRetries<T>(kube: Kube, write: () => Promise<T>): Promise<T> {
  for (let isRetry = false; ; isRetry = true)
    try {
      const answer = await write();
      if (isRetry) noteAnswer(kube);
      return answer;
    } catch (error) {
      if (!isUnanswered(error) || !awaitsWebhook(kube)) throw error;
      await sleep(RETRY_MS);
    }
}
