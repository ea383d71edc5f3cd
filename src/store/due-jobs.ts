import { and, eq, inArray, isNotNull, lte, min, sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/d1';
import { least, unindexed } from './dialect.ts';
import { RESEND } from './job-steps.ts';
import { matching } from './rows.ts';
import { jobs } from './schema/jobs.ts';

/** The dispatcher's queries over all tenants' jobs. They return IDs, never contents. */

/** A queue message: a step that is ready to run. */
export interface StepMessage {
  tenant: string;
  job: string;
  step: number;
  /** Consecutive database faults at this step. The message is delayed accordingly. */
  faults?: number;
}

/** Caps the exponential backoff at 32 times the first delay. */
const MOST_DOUBLINGS = 5;

const TEXT_BYTES = sql`coalesce(sum(coalesce(plain_length, octet_length("json"))), 0)`;
/** The size of a job's request, whose snapshot may be a text of its deployment. */
const REQUEST_BYTES = sql<number>`
  (SELECT ${TEXT_BYTES} FROM job_texts WHERE tenant = jobs.tenant AND job = jobs.id AND kind = 'input') +
  (SELECT ${TEXT_BYTES} FROM deployment_texts WHERE tenant = jobs.tenant AND key = jobs.snapshot_digest
    AND deployment = (SELECT id FROM deployments WHERE tenant = jobs.tenant AND name = jobs.deployment))`;

export async function requestBytes(db: D1Database, { tenant, job }: StepMessage): Promise<number> {
  const [found] = await drizzle(db)
    .select({ bytes: REQUEST_BYTES })
    .from(jobs)
    .where(matching(jobs, { tenant, id: job }));
  return found?.bytes ?? 0;
}

/**
 * Takes the steps that no worker holds, oldest first, and postpones each with a growing delay.
 * @param maxBytes skips the jobs with a larger request
 * @param tenant skips the jobs of all others
 */
export function takeDue(
  db: D1Database,
  now: number,
  limit: number,
  maxBytes?: number,
  tenant?: string,
): Promise<StepMessage[]> {
  const store = drizzle(db);
  const due = store
    .select({ row: sql`rowid` })
    .from(jobs)
    .where(
      and(
        isNotNull(jobs.wakeAt),
        lte(jobs.wakeAt, now),
        maxBytes ? lte(REQUEST_BYTES, maxBytes) : undefined,
        tenant === undefined ? undefined : eq(unindexed(jobs.tenant), tenant),
      ),
    )
    .orderBy(jobs.wakeAt)
    .limit(limit);
  return store
    .update(jobs)
    .set({
      sent: sql`${jobs.sent} + 1`,
      wakeAt: sql`${now} + ${RESEND} * (1 << CAST(${least(jobs.sent, MOST_DOUBLINGS)} AS INTEGER))`,
    })
    .where(inArray(sql`rowid`, due))
    .returning({ tenant: jobs.tenant, job: jobs.id, step: jobs.step });
}

/** The tenants that have a step due. */
export async function dueTenants(db: D1Database, now: number): Promise<string[]> {
  const rows = await drizzle(db)
    .selectDistinct({ tenant: unindexed(jobs.tenant).mapWith(String) })
    .from(jobs)
    .where(and(isNotNull(jobs.wakeAt), lte(jobs.wakeAt, now)));
  return rows.map(({ tenant }) => tenant);
}

/** When the next step is due; null when no job is left. */
export async function nextDue(db: D1Database): Promise<number | null> {
  const [first] = await drizzle(db)
    .select({ at: min(jobs.wakeAt) })
    .from(jobs)
    .where(isNotNull(jobs.wakeAt));
  return first?.at ?? null;
}

/** After this many starts of one step, the step itself is the likely cause of the restarts. */
const MAX_FREE_RESTARTS = 20;
const INTERRUPTED = {
  attempts: sql`${jobs.attempts} - CASE WHEN ${jobs.leaseUntil} > 0 AND ${jobs.sent} <= ${MAX_FREE_RESTARTS} THEN 1 ELSE 0 END`,
  leaseUntil: 0,
};

/** Makes all open jobs due, without counting interrupted attempts. Only for the sole runner of a database, at startup. */
export async function recoverJobs(db: D1Database, now: number): Promise<void> {
  await drizzle(db)
    .update(jobs)
    .set({ ...INTERRUPTED, wakeAt: least(jobs.wakeAt, now) })
    .where(isNotNull(jobs.wakeAt));
}

/** Ends one job's lease, without counting the interrupted attempt. Only for a runner that holds the job exclusively. */
export async function recoverJob(db: D1Database, { tenant, job }: StepMessage): Promise<void> {
  await drizzle(db)
    .update(jobs)
    .set({ ...INTERRUPTED, sent: sql`${jobs.sent} + 1` })
    .where(matching(jobs, { tenant, id: job }, isNotNull(jobs.wakeAt)));
}

/** Sets when `takeDue` returns a step, for a platform that uses the database as its queue. */
export async function scheduleStep(db: D1Database, { tenant, job }: StepMessage, at: number): Promise<void> {
  await drizzle(db)
    .update(jobs)
    .set({ wakeAt: at })
    .where(matching(jobs, { tenant, id: job }, isNotNull(jobs.wakeAt)));
}
