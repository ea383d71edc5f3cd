import { asc, gte, type InferSelectModel } from 'drizzle-orm';
import { type Page, selectPage } from './page.ts';
import { matching } from './rows.ts';
import { auditEntries } from './schema/keys.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

export type AuditEntry = Omit<InferSelectModel<typeof auditEntries>, 'tenant'>;

/** A statement for the batch of the audited change, so that both are written atomically. */
export function audit({ db, tenant }: TenantStore, entry: AuditEntry): Statement {
  return db.insert(auditEntries).values({ tenant, ...entry });
}

/** The actors who have approved or rejected a plan, the earliest first. */
export async function decidersOf(
  { db, tenant }: TenantStore,
  plan: { id: string; createdAt: number },
  action: 'approvePlan' | 'rejectPlan',
): Promise<string[]> {
  const { actor, createdAt } = auditEntries;
  const decisions = await db
    .select({ actor })
    .from(auditEntries)
    .where(matching(auditEntries, { tenant, action, subject: plan.id }, gte(createdAt, plan.createdAt)))
    .orderBy(asc(createdAt));
  return decisions.map((decision) => decision.actor);
}

export function listAudit({ db, tenant }: TenantStore, page: Page): Promise<AuditEntry[]> {
  return selectPage(db, auditEntries, matching(auditEntries, { tenant }), page);
}
