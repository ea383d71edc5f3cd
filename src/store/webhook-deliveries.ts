import { and, desc, eq, gt, type InferSelectModel, isNotNull, lte, sql } from 'drizzle-orm';
import { isAmong } from './dialect.ts';
import { databaseFault } from './fault.ts';
import { from, newestFirst, type Page } from './page.ts';
import { jobs } from './schema/jobs.ts';
import { webhookDeliveries, webhookIncidents } from './schema/webhooks.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

export type StoredDelivery = InferSelectModel<typeof webhookDeliveries>;

export function listDeliveries(
  { db, tenant }: TenantStore,
  endpoint: string,
  page: Page,
): Promise<StoredDelivery[]> {
  const table = webhookDeliveries;
  return db
    .select()
    .from(table)
    .where(and(eq(table.tenant, tenant), eq(table.endpoint, endpoint), from(table, page)))
    .orderBy(...newestFirst(table))
    .limit(page.limit);
}

export async function deliveryById(
  { db, tenant }: TenantStore,
  endpoint: string,
  id: string,
): Promise<StoredDelivery | undefined> {
  const table = webhookDeliveries;
  const [delivery] = await db
    .select()
    .from(table)
    .where(and(eq(table.tenant, tenant), eq(table.endpoint, endpoint), eq(table.id, id)));
  return delivery;
}

/** The incidents that an endpoint has seen since a time, and the last job that it started. */
export async function knownTo(
  { db, tenant }: TenantStore,
  endpoint: string,
  identities: readonly string[],
  since: number,
) {
  const [incidents, [last]] = await db.batch([
    db
      .select({
        identity: webhookIncidents.identity,
        delivery: webhookIncidents.delivery,
        outcome: webhookDeliveries.outcome,
      })
      .from(webhookIncidents)
      .innerJoin(
        webhookDeliveries,
        and(
          eq(webhookDeliveries.tenant, webhookIncidents.tenant),
          eq(webhookDeliveries.id, webhookIncidents.delivery),
        ),
      )
      .where(and(these(tenant, endpoint, identities), gt(webhookIncidents.createdAt, since))),
    db
      .select({
        turn: webhookDeliveries.turn,
        job: webhookDeliveries.job,
        createdAt: webhookDeliveries.createdAt,
        state: jobs.state,
      })
      .from(webhookDeliveries)
      .leftJoin(jobs, and(eq(jobs.tenant, webhookDeliveries.tenant), eq(jobs.id, webhookDeliveries.job)))
      .where(
        and(
          eq(webhookDeliveries.tenant, tenant),
          eq(webhookDeliveries.endpoint, endpoint),
          isNotNull(webhookDeliveries.turn),
        ),
      )
      .orderBy(desc(webhookDeliveries.turn))
      .limit(1),
  ]);
  return { incidents, last };
}

/**
 * Statements that store a delivery and its outcome. The batch fails ({@link isOvertaken}) if a concurrent delivery
 * recorded an incident or started a job first.
 * @param forgotten incidents older than this count as new
 */
export function addDelivery(
  { db, tenant }: TenantStore,
  delivery: Omit<StoredDelivery, 'tenant'>,
  incidents: readonly string[],
  forgotten: number,
): [Statement, ...Statement[]] {
  const { id, endpoint, createdAt } = delivery;
  const added = db.insert(webhookDeliveries).values({ ...delivery, tenant });
  if (incidents.length === 0) return [added];
  return [
    added,
    db
      .delete(webhookIncidents)
      .where(and(these(tenant, endpoint, incidents), lte(webhookIncidents.createdAt, forgotten))),
    // All identities go in one parameter, because a statement takes at most 100.
    db
      .insert(webhookIncidents)
      .select(
        sql`SELECT ${tenant}, ${endpoint}, value, ${id}, ${createdAt} FROM json_each(${JSON.stringify(incidents)})`,
      ),
  ];
}

/** Whether a batch failed because of a concurrent delivery. */
export function isOvertaken(error: unknown): boolean {
  return /UNIQUE constraint failed: webhook_(deliveries|incidents)/.test(databaseFault(error) ?? '');
}

function these(tenant: string, endpoint: string, identities: readonly string[]) {
  return and(
    eq(webhookIncidents.tenant, tenant),
    eq(webhookIncidents.endpoint, endpoint),
    isAmong(webhookIncidents.identity, identities),
  );
}
