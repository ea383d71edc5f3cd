import { setTimeout } from 'node:timers/promises';
import type { Caller } from './caller.ts';
import { newQuestion } from './mix.ts';

const TEN_MINUTES = 600_000;

/** The results of jobs that were queued at once. */
export interface Queued {
  /** Jobs by the state in which they ended. */
  ended: Record<string, number>;
  seconds: number;
}

/** Queues tiny jobs all at once, and waits until each has ended. */
export async function queueAtOnce(caller: Caller, count: number): Promise<Queued> {
  const start = performance.now();
  const open = await Promise.all(Array.from({ length: count }, (_, i) => queue(caller, 1e6 + i)));
  const ended: Record<string, number> = {};
  // Jobs finish roughly in order.
  while (open[0] !== undefined && performance.now() - start < TEN_MINUTES) {
    const { status, text } = await caller.get(`/v1/jobs/${open[0]}/metadata`);
    const state = status === 200 ? (JSON.parse(text) as { state: string }).state : 'running';
    if (state === 'queued' || state === 'running') await setTimeout(500);
    else {
      ended[state] = (ended[state] ?? 0) + 1;
      open.shift();
    }
  }
  return { ended, seconds: (performance.now() - start) / 1000 };
}

/** Creates a job, retrying after `Retry-After`. @returns its ID */
async function queue(caller: Caller, number: number): Promise<string> {
  for (;;) {
    const { status, retryAfter, text } = await caller.post('/v1/jobs', newQuestion(number));
    if (status === 202 || status === 200) return (JSON.parse(text) as { id: string }).id;
    if (retryAfter === undefined) throw new Error(`POST /v1/jobs: ${status} ${text}`);
    await setTimeout(1000 * Number(retryAfter));
  }
}
