import { z } from '@hono/zod-openapi';
import { jobById, type StoredJob } from '../../store/jobs.ts';
import type { TenantStore } from '../../store/tenant-store.ts';

/** Seconds that a request may wait: less than an `Idempotency-Key` is held for one that does not answer. */
const MOST = 50;

export const PreferHeader = z.object({
  Prefer: z
    .string()
    .optional()
    .openapi({
      param: { name: 'Prefer', in: 'header' },
      description: '`wait=10` (RFC 7240) waits up to 10 seconds for a result. The maximum is 50.',
      example: 'wait=10',
    }),
});

/** The seconds of `Prefer: wait=…` (RFC 7240 §4.3) that are granted; undefined when it is not there. */
export function preferredWait(prefer: string | undefined): number | undefined {
  const [, seconds] = /(?:^|[,;])\s*wait\s*=\s*"?(\d{1,9})"?\s*(?:$|[,;])/i.exec(prefer ?? '') ?? [];
  return seconds === undefined ? undefined : Math.min(MOST, Number(seconds));
}

/** Looks often at first and then less: most jobs are over soon. */
export function* pauses(): Generator<number, never> {
  for (let pause = 50; ; pause = Math.min(1_000, pause * 1.5)) yield pause;
}

export function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

/** The job when it has ended, or when the seconds are over. */
export async function waitForEnd(
  store: TenantStore,
  id: string,
  seconds: number,
): Promise<StoredJob | undefined> {
  let left = seconds * 1_000;
  for (const pause of pauses()) {
    const job = await jobById(store, id);
    if (!job || job.endedAt !== null || left <= 0) return job;
    await sleep(Math.min(pause, left));
    left -= pause;
  }
  return undefined;
}
