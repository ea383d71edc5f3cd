import { DrizzleQueryError, type SQL, sql } from 'drizzle-orm';
import { failUnless } from './dialect.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

/** SQLite's error for `json('unmet')`. */
const UNMET = /malformed JSON/;

/**
 * Writes a batch only if a condition holds then. D1's batches are atomic but know no "if": the first statement fails unless the
 * condition holds, and the others with it.
 * @returns whether it was written
 */
export async function batchIf(
  { db }: TenantStore,
  condition: SQL,
  statements: readonly Statement[],
): Promise<boolean> {
  const guard = db.select({ met: failUnless(condition) }).from(sql`(SELECT 1) AS one`);
  try {
    await db.batch([guard, ...statements]);
    return true;
  } catch (error) {
    const cause = error instanceof DrizzleQueryError ? error.cause : error;
    if (cause instanceof Error && UNMET.test(cause.message)) return false;
    throw error;
  }
}
