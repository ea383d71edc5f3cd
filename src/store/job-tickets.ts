import { and, eq, gt, lte, sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/d1';
import { matching } from './rows.ts';
import { jobTickets } from './schema/jobs.ts';
import type { TenantStore } from './tenant-store.ts';

/** Tickets let a browser's EventSource, which can send no key, watch one job. */

export interface Ticket {
  hash: string;
  job: string;
  expiresAt: number;
}

/** Drops the job's expired tickets, too. */
export async function addTicket({ db, tenant }: TenantStore, ticket: Ticket, now: number): Promise<void> {
  await db.batch([
    db
      .delete(jobTickets)
      .where(matching(jobTickets, { tenant, job: ticket.job }, lte(jobTickets.expiresAt, now))),
    db.insert(jobTickets).values({ tenant, ...ticket }),
  ]);
}

/** Returns the tenant of a valid ticket. Once used on an open job, it lasts as long as the job, so that browsers can reconnect. */
export async function findTicket(
  db: D1Database,
  { hash, job }: Pick<Ticket, 'hash' | 'job'>,
  now: number,
): Promise<string | undefined> {
  const isJobOpen = sql`EXISTS (SELECT 1 FROM jobs WHERE tenant = job_tickets.tenant AND id = ${job} AND ended_at IS NULL)`;
  const [ticket] = await drizzle(db)
    .update(jobTickets)
    .set({ expiresAt: sql`CASE WHEN ${isJobOpen} THEN ${Number.MAX_SAFE_INTEGER} ELSE expires_at END` })
    .where(and(eq(jobTickets.hash, hash), eq(jobTickets.job, job), gt(jobTickets.expiresAt, now)))
    .returning({ tenant: jobTickets.tenant });
  return ticket?.tenant;
}
