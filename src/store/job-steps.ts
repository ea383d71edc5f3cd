import { and, asc, eq, inArray, isNotNull, lte, sql } from 'drizzle-orm';
import type { PolicyReview } from './approval-policy.ts';
import { databaseFault } from './fault.ts';
import { afterEnd } from './job-end.ts';
import type { StoredJob } from './jobs.ts';
import { matching } from './rows.ts';
import { jobEvents, jobStates, jobs } from './schema/jobs.ts';
import { plans } from './schema/plans.ts';
import type { Statement, TenantStore } from './tenant-store.ts';
import { deleteText, insertText } from './texts.ts';

/**
 * The steps of a job. `claimStep` starts one, and `saveStep` ends it in an atomic batch that does nothing if the
 * job has changed meanwhile.
 */

/** A step takes seconds. After this time, its worker is assumed dead. */
export const LEASE = 30_000;
/** The dispatcher sends a step again after this time, then after twice as long, and so on. */
export const RESEND = 10_000;

/** Bytes in one piece: D1 holds values up to 2 MB. */
const PIECE = 900_000;

/** Leases a step, unless it is done or already leased. The attempt is stored before any work starts. */
export async function claimStep(
  { db, tenant }: TenantStore,
  id: string,
  step: number,
  now: number,
): Promise<StoredJob | undefined> {
  const [job] = await db
    .update(jobs)
    .set(begun(sql`${jobs.attempts} + 1`, now))
    .where(matching(jobs, { tenant, id, step }, isNotNull(jobs.wakeAt), lte(jobs.leaseUntil, now)))
    .returning();
  return job;
}

function begun<Attempts>(attempts: Attempts, now: number) {
  const startedAt = sql<number>`coalesce(${jobs.startedAt}, ${now})`;
  return { attempts, startedAt, leaseUntil: now + LEASE, wakeAt: now + LEASE, state: 'running' as const };
}

/** Releases the lease of a failed step, so that the next attempt need not wait. */
export async function releaseStep({ db, tenant }: TenantStore, job: StoredJob): Promise<void> {
  await db
    .update(jobs)
    .set({ leaseUntil: 0 })
    .where(matching(jobs, { tenant, id: job.id, step: job.step, attempts: job.attempts }));
}

/**
 * Takes back an attempt that the database interrupted. A failed write may have been committed, so the attempt
 * is found by its lease, which also makes this safe to repeat.
 * @param claimedAt the times at which the caller tried to begin a step
 */
export async function refundAttempt(
  { db, tenant }: TenantStore,
  id: string,
  claimedAt: readonly number[],
  retryAt: number,
): Promise<void> {
  const leases = claimedAt.map((time) => time + LEASE);
  await db
    .update(jobs)
    .set({ attempts: sql`${jobs.attempts} - 1`, leaseUntil: 0, wakeAt: retryAt + RESEND })
    .where(matching(jobs, { tenant, id }, isNotNull(jobs.wakeAt), inArray(jobs.leaseUntil, leases)));
}

/** The saved search state. Undefined before the first step. */
export async function searchState({ db, tenant }: TenantStore, id: string): Promise<Uint8Array | undefined> {
  const pieces = await db
    .select({ bytes: jobStates.bytes })
    .from(jobStates)
    .where(matching(jobStates, { tenant, job: id }))
    .orderBy(asc(jobStates.position));
  if (pieces.length === 0) return undefined;
  const whole = new Uint8Array(pieces.reduce((sum, { bytes }) => sum + bytes.length, 0));
  let at = 0;
  for (const { bytes } of pieces) {
    whole.set(bytes, at);
    at += bytes.length;
  }
  return whole;
}

export interface DoneStep {
  state: StoredJob['state'];
  progress: string;
  /** Undefined when the search is over. */
  search: Uint8Array | undefined;
  /** JSON of a better plan than the one that is stored. */
  plan: string | undefined;
  solverVersion: string;
  carefulUntil: number;
  reason?: NonNullable<StoredJob['reason']>;
  /** The request digest under which a final plan is cached. */
  answers?: string | undefined;
  review?: PolicyReview | undefined;
}

/**
 * Stores a step's result, unless the job was stopped or deleted, or another attempt stored the same result first.
 * @param goesOn whether the next step starts at once
 * @param others further statements for the same batch
 * @returns the updated job, or undefined if nothing was stored
 */
export async function saveStep(
  store: TenantStore,
  job: StoredJob,
  done: DoneStep,
  now: number,
  goesOn: boolean,
  others: readonly Statement[] = [],
): Promise<StoredJob | undefined> {
  try {
    const [, updated] = await store.db.batch(stepWrites(store, job, done, now, goesOn, others));
    return (updated as StoredJob[])[0];
  } catch (error) {
    if (databaseFault(error)?.includes('job_events.step')) return undefined;
    throw error;
  }
}

/** The statements of `saveStep`. The second returns the updated job. */
export function stepWrites(
  { db, tenant }: TenantStore,
  { id, step }: Pick<StoredJob, 'id' | 'step'>,
  { search, plan, answers, review, ...done }: DoneStep,
  now: number,
  goesOn: boolean,
  others: readonly Statement[],
): [Statement, ...Statement[]] {
  const ofJob = matching(jobs, { tenant, id });
  const isOver = search === undefined;
  // If the job is no longer at this step, the subquery is null. That violates NOT NULL and aborts the batch.
  const next = sql<number>`(SELECT ${jobs.step} + 1 FROM ${jobs} WHERE ${and(ofJob, eq(jobs.step, step), isNotNull(jobs.wakeAt))})`;
  const waiting = { attempts: 0, leaseUntil: 0, wakeAt: isOver ? null : now + RESEND };
  const update = db
    .update(jobs)
    .set({
      ...begun(1, now),
      ...(!goesOn && waiting),
      ...done,
      step: step + 1,
      sent: 0,
      endedAt: isOver ? now : null,
    })
    .where(ofJob)
    .returning();
  const writes: Statement[] = [
    db.delete(jobStates).where(matching(jobStates, { tenant, job: id })),
    ...pieces(search).map((bytes, position) =>
      db.insert(jobStates).values({ tenant, job: id, position, bytes }),
    ),
    ...others,
  ];
  if (plan !== undefined) {
    const address = { job: id, kind: 'plan' as const };
    writes.push(deleteText({ db, tenant }, address));
    // A final plan is read from the cache.
    if (answers === undefined) writes.push(...insertText({ db, tenant }, address, plan));
  }
  if (answers !== undefined) {
    const answer = db
      .select({ id: plans.id })
      .from(plans)
      .where(matching(plans, { tenant, questionDigest: answers }));
    writes.push(
      db
        .update(jobs)
        .set({ planId: sql`(${answer})` })
        .where(ofJob),
    );
  }
  return [
    db.insert(jobEvents).values({ tenant, job: id, step: next, progress: done.progress }),
    update,
    ...writes,
    ...(isOver ? afterEnd({ db, tenant }, id, now, review) : []),
  ];
}

function pieces(bytes: Uint8Array = new Uint8Array(0)): Uint8Array[] {
  const count = Math.ceil(bytes.length / PIECE);
  return Array.from({ length: count }, (_, i) => bytes.subarray(i * PIECE, (i + 1) * PIECE));
}
