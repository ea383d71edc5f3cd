import { and, eq, inArray, min } from 'drizzle-orm';
import { jobCounts, jobs } from './schema/jobs.ts';
import type { TenantStore } from './tenant-store.ts';

/** Jobs of the tenant in each state that has any, and since when the one that waits longest has waited. */
export async function countJobs({ db, tenant }: TenantStore) {
  const [states, [oldest]] = await db.batch([
    db
      .select({ state: jobCounts.state, jobs: jobCounts.jobs })
      .from(jobCounts)
      .where(eq(jobCounts.tenant, tenant)),
    db
      .select({ since: min(jobs.createdAt) })
      .from(jobs)
      .where(and(eq(jobs.tenant, tenant), inArray(jobs.state, ['queued', 'running']))),
  ]);
  return { states, waitingSince: oldest?.since ?? null };
}
