import { eq, type SQL, sql } from 'drizzle-orm';
import { decompress } from './compression.ts';
import { matching } from './rows.ts';
import { askedBodies, plans } from './schema/plans.ts';
import type { Statement, TenantStore } from './tenant-store.ts';
import { admitText, insertText, selectChunks } from './texts.ts';

/** The plan cache in D1. Each function is one round trip, and leaves database errors to its caller. */

/** The limit on a plan's chunks: 30 million characters, because a D1 response holds at most 50 MB. */
export const MAX_CHUNKS = 100;

/** A stored plan. Its JSON is the concatenation of its chunks. */
export interface StoredPlan {
  id: string;
  questionDigest: string;
  chunks: string[];
}

export function planById(store: TenantStore, id: string): Promise<StoredPlan | null> {
  return readPlan(store, eq(plans.id, id));
}

export function planByDigest(store: TenantStore, digest: string): Promise<StoredPlan | null> {
  return readPlan(store, eq(plans.questionDigest, digest));
}

/** The plan for a request body that this version of the solver has answered before. */
export function planByBody(
  store: TenantStore,
  bodyDigest: string,
  solverVersion: string,
): Promise<StoredPlan | null> {
  const asked = store.db
    .select({ questionDigest: askedBodies.questionDigest })
    .from(askedBodies)
    .where(matching(askedBodies, { tenant: store.tenant, bodyDigest, solverVersion }));
  return readPlan(store, eq(plans.questionDigest, asked));
}

async function readPlan(store: TenantStore, condition: SQL): Promise<StoredPlan | null> {
  const { db, tenant } = store;
  const where = matching(plans, { tenant }, condition);
  const [[plan], chunks] = await db.batch([
    db.select({ id: plans.id, questionDigest: plans.questionDigest }).from(plans).where(where),
    selectChunks(store, { questionDigest: sql`(SELECT question_digest FROM plans WHERE ${where})` }),
  ]);
  await admitText(store, chunks);
  return plan && chunks.length > 0 ? { ...plan, chunks: chunks.map(decompress) } : null;
}

export interface NewPlan {
  /** The ID to use unless a plan for this request is already stored. */
  id: string;
  questionDigest: string;
  createdAt: number;
  json: string;
}

/** Statements that store a plan, for one batch; null when it is too large. Of two writers at once the first one's id stays. */
export function insertPlan({ db, tenant }: TenantStore, plan: NewPlan): [Statement, ...Statement[]] | null {
  const { id, questionDigest, createdAt, json } = plan;
  const pieces = insertText({ db, tenant }, { questionDigest }, json);
  if (pieces.length > MAX_CHUNKS) return null;
  return [
    db.insert(plans).values({ id, tenant, questionDigest, createdAt }).onConflictDoNothing(),
    ...pieces,
  ];
}

/**
 * Stores a plan in one atomic batch.
 * @returns the id under which the plan can be read, or null when the plan is too large to be stored.
 */
export async function savePlan(
  store: TenantStore,
  { bodyDigest, solverVersion, ...plan }: NewPlan & { bodyDigest: string; solverVersion: string },
): Promise<string | null> {
  const inserts = insertPlan(store, plan);
  if (inserts === null) return null;
  const { db, tenant } = store;
  const { questionDigest } = plan;
  const [row, ...pieces] = inserts;
  const [, stored] = await db.batch([
    row,
    db.select({ id: plans.id }).from(plans).where(matching(plans, { tenant, questionDigest })),
    insertBody(store, { bodyDigest, solverVersion, questionDigest }),
    ...pieces,
  ]);
  return stored[0]?.id ?? null;
}

type AskedBody = Omit<typeof askedBodies.$inferInsert, 'tenant'>;

/** Maps a request body to its cached plan. */
export async function saveBody(store: TenantStore, body: AskedBody): Promise<void> {
  await insertBody(store, body);
}

function insertBody({ db, tenant }: TenantStore, body: AskedBody): Statement {
  return db
    .insert(askedBodies)
    .values({ tenant, ...body })
    .onConflictDoNothing();
}
