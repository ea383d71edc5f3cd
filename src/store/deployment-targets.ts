import { exists, type InferSelectModel, sql } from 'drizzle-orm';
import type { ComplianceRule } from '../model/snapshot/compliance.ts';
import { batchIf } from './batch-if.ts';
import type { StoredDeploymentPlan } from './deployment-plans.ts';
import { from, newestFirst, type Page } from './page.ts';
import { matching, selectOne } from './rows.ts';
import { deploymentDecisions, deploymentPlans, deploymentTargets } from './schema/deployments.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

export type StoredTargets = InferSelectModel<typeof deploymentTargets>;
export type StoredDecision = InferSelectModel<typeof deploymentDecisions>;

export function targetsOf(
  { db, tenant }: TenantStore,
  deployment: string,
): Promise<StoredTargets | undefined> {
  return selectOne(db, deploymentTargets, matching(deploymentTargets, { tenant, deployment }));
}

/** The compliance rules that bind every plan of the deployment, beside those of its snapshot. */
export async function complianceOf(store: TenantStore, deployment: string): Promise<ComplianceRule[]> {
  return JSON.parse((await targetsOf(store, deployment))?.targets ?? '{}').compliance ?? [];
}

/** Replaces the targets and keeps the observed state, so that new targets cannot skip a cool-down. */
export function setTargets(
  { db, tenant }: TenantStore,
  row: Pick<StoredTargets, 'deployment' | 'targets' | 'watch'>,
): Statement {
  const { targets } = row;
  return db
    .insert(deploymentTargets)
    .values({ tenant, ...row })
    .onConflictDoUpdate({
      target: [deploymentTargets.tenant, deploymentTargets.deployment],
      set: { targets, version: sql`${deploymentTargets.version} + 1` },
    });
}

/**
 * Stores the observed state.
 * @param others further statements for the same batch
 * @returns false if the state or the targets were changed concurrently
 */
export function rememberWatch(
  store: TenantStore,
  { deployment, version }: StoredTargets,
  watch: string,
  others: readonly Statement[],
): Promise<boolean> {
  const { db, tenant } = store;
  const itself = matching(deploymentTargets, { tenant, deployment, version });
  const isSame = exists(
    db.select({ version: deploymentTargets.version }).from(deploymentTargets).where(itself),
  );
  return batchIf(store, isSame, [
    db
      .update(deploymentTargets)
      .set({ watch, version: version + 1 })
      .where(itself),
    ...others,
  ]);
}

/** A statement for the batch that creates the decision's plan. */
export function addDecision({ db, tenant }: TenantStore, row: Omit<StoredDecision, 'tenant'>): Statement {
  return db.insert(deploymentDecisions).values({ tenant, ...row });
}

export async function listDecisions(
  { db, tenant }: TenantStore,
  deployment: string,
  page: Page,
): Promise<(StoredDecision & { of: StoredDeploymentPlan })[]> {
  const rows = await db
    .select({ decision: deploymentDecisions, of: deploymentPlans })
    .from(deploymentDecisions)
    .innerJoin(
      deploymentPlans,
      matching(deploymentPlans, { tenant: deploymentDecisions.tenant, id: deploymentDecisions.plan }),
    )
    .where(matching(deploymentDecisions, { tenant, deployment }, from(deploymentDecisions, page)))
    .orderBy(...newestFirst(deploymentDecisions))
    .limit(page.limit);
  return rows.map(({ decision, of }) => ({ ...decision, of }));
}
