import { eq, inArray, min } from 'drizzle-orm';
import { matching } from './rows.ts';
import { jobCounts, jobs } from './schema/jobs.ts';
import type { TenantStore } from './tenant-store.ts';

/** The tenant's job counts by state, and the creation time of its oldest unfinished job. */
export async function countJobs({ db, tenant }: TenantStore) {
  const [states, [oldest]] = await db.batch([
    db
      .select({ state: jobCounts.state, jobs: jobCounts.jobs })
      .from(jobCounts)
      .where(eq(jobCounts.tenant, tenant)),
    db
      .select({ since: min(jobs.createdAt) })
      .from(jobs)
      .where(matching(jobs, { tenant }, inArray(jobs.state, ['queued', 'running']))),
  ]);
  return { states, waitingSince: oldest?.since ?? null };
}
