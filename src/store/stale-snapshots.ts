import { and, eq, isNull, lt, sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/d1';
import { batchIf } from './batch-if.ts';
import { drawId } from './draw-id.ts';
import { emit } from './events.ts';
import { deploymentSnapshots, deployments } from './schema/deployments.ts';
import { openStore } from './tenant-store.ts';

/** A deployment without a snapshot for a day has probably lost its agent. */
const STALE_AFTER_MS = 24 * 3600 * 1000;
/** The limit on deployments per run. The next run handles the rest. */
const LIMIT = 100;

/** Emits one event for each deployment, of any tenant, whose snapshot is stale. */
export async function tellOfStale(db: D1Database, now: number, newId: () => string): Promise<void> {
  const { tenant, id, confirmedAt, staleAt } = deploymentSnapshots;
  const stale = await drizzle(db)
    .select({ tenant, id, confirmedAt, name: deployments.name })
    .from(deployments)
    .innerJoin(deploymentSnapshots, and(eq(tenant, deployments.tenant), eq(id, deployments.snapshot)))
    .where(and(lt(confirmedAt, now - STALE_AFTER_MS), isNull(staleAt)))
    .limit(LIMIT);
  for (const each of stale) {
    const store = openStore(db, each.tenant);
    const data = { deployment: each.name, snapshot: each.id };
    const isIt = and(
      eq(tenant, each.tenant),
      eq(id, each.id),
      eq(confirmedAt, each.confirmedAt),
      isNull(staleAt),
    );
    await batchIf(store, sql`EXISTS (SELECT 1 FROM ${deploymentSnapshots} WHERE ${isIt})`, [
      store.db.update(deploymentSnapshots).set({ staleAt: now }).where(isIt),
      ...emit(store, {
        id: drawId('evt', { newId }),
        createdAt: now,
        type: 'snapshot.stale',
        data,
      }),
    ]);
  }
}
