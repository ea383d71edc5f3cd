import { not, or, type SQL, sql } from 'drizzle-orm';
import type { SQLiteColumn } from 'drizzle-orm/sqlite-core';
import { isAmong } from './dialect.ts';
import { matching } from './rows.ts';
import { deployments } from './schema/deployments.ts';
import { subscriptions } from './schema/events.ts';
import { jobs } from './schema/jobs.ts';
import type { TenantStore } from './tenant-store.ts';

/** Conditions for a caller that is limited to some deployments. Each is undefined for other callers. */

/** @param name a column with a deployment's name */
export function inReach({ reach }: TenantStore, name: SQLiteColumn): SQL | undefined {
  return reach && isAmong(name, reach.deployments);
}

/** The jobs of the caller's deployments, and those that it has created for none. */
export function jobInReach(store: TenantStore): SQL | undefined {
  const { reach } = store;
  const isOwn = sql`(${jobs.deployment} IS NULL AND ${jobs.owner} = ${reach?.actor})`;
  return reach && or(inReach(store, jobs.deployment), isOwn);
}

/** The subscriptions that receive no events of other deployments. */
export function subscriptionInReach({ reach }: TenantStore): SQL | undefined {
  return (
    reach &&
    sql`${subscriptions.deployments} IS NOT NULL AND NOT EXISTS (SELECT 1 FROM
      (SELECT value AS name FROM json_each(${subscriptions.deployments})) AS covered
      WHERE ${not(isAmong(sql`covered.name`, reach.deployments))})`
  );
}

export async function reachesJob(store: TenantStore, id: string): Promise<boolean> {
  const isIt = matching(jobs, { tenant: store.tenant, id }, jobInReach(store));
  return (await store.db.select({ id: jobs.id }).from(jobs).where(isIt)).length > 0;
}

/** A cached plan has no owner. It is out of reach if only the jobs and deployments of others refer to it. */
export async function reachesPlan(store: TenantStore, id: string): Promise<boolean> {
  const { db, tenant } = store;
  const ofJobs = sql`SELECT 1 FROM jobs WHERE jobs.tenant = ${tenant} AND plan_id = ${id}`;
  const ofDeployments = sql`SELECT 1 FROM deployment_plans AS p
    JOIN deployments ON deployments.tenant = p.tenant AND deployments.id = p.deployment
    WHERE p.tenant = ${tenant} AND p.cached_plan = ${id}`;
  const found = await db.all(sql`SELECT 1 WHERE NOT (EXISTS (${ofJobs}) OR EXISTS (${ofDeployments}))
    OR EXISTS (${ofJobs} AND ${jobInReach(store)})
    OR EXISTS (${ofDeployments} AND ${inReach(store, deployments.name)})`);
  return found.length > 0;
}
