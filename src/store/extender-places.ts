import { and, eq, inArray, isNull, sql } from 'drizzle-orm';
import { isAmong, jsonNumber, jsonText } from './dialect.ts';
import { matching } from './rows.ts';
import { extenderPlaces as places } from './schema/extenders.ts';
import type { Statement, TenantStore } from './tenant-store.ts';

/** The limit on rows per statement. Their JSON is one parameter, which may have 2 MB. */
const MAX_ROWS = 2_000;

/** A place of a workload in a plan: its number, from 0, and its node. */
export type Place = readonly [workload: string, position: number, node: string];

/** Stores a plan's places, unless a concurrent request has. */
export async function storePlaces(store: TenantStore, plan: string, all: readonly Place[]): Promise<void> {
  const { db, tenant } = store;
  const value = sql`value`;
  const statements: Statement[] = [];
  for (let i = 0; i < all.length; i += MAX_ROWS) {
    const rows = JSON.stringify(all.slice(i, i + MAX_ROWS));
    statements.push(
      db
        .insert(places)
        .select(
          sql`SELECT ${tenant}, ${plan}, ${jsonText(value, '[0]')}, ${jsonNumber(value, '[1]')}, ${jsonText(value, '[2]')}, NULL
            FROM json_each(${rows}) WHERE true`,
        )
        .onConflictDoNothing(),
    );
  }
  const [first, ...others] = statements;
  if (first) await db.batch([first, ...others]);
}

export async function hasPlaces({ db, tenant }: TenantStore, plan: string): Promise<boolean> {
  const found = await db
    .select({ plan: places.plan })
    .from(places)
    .where(matching(places, { tenant, plan }))
    .limit(1);
  return found.length > 0;
}

/**
 * The node for a pod: the one that it was given before, or the next that is free.
 * @param workloads names that its workload may have
 * @param offered nodes that the scheduler offers; places on other nodes stay free
 */
export async function takePlace(
  { db, tenant }: TenantStore,
  plan: string,
  workloads: readonly string[],
  pod: string,
  offered?: readonly string[],
): Promise<string | undefined> {
  const inPlan = matching(places, { tenant, plan });
  const own = and(inPlan, eq(places.pod, pod));
  const isOffered = offered ? isAmong(sql`node`, offered) : sql`true`;
  const free = sql`SELECT rowid FROM ${places} WHERE ${freePlaces(tenant, plan, workloads)} AND ${isOffered} ORDER BY position LIMIT 1`;
  const [, [found]] = await db.batch([
    db
      .update(places)
      .set({ pod })
      .where(sql`rowid = (${free}) AND NOT EXISTS (SELECT 1 FROM ${places} WHERE ${own})`),
    db.select({ node: places.node }).from(places).where(own),
  ]);
  return found?.node;
}

export async function hasFreePlace(
  { db, tenant }: TenantStore,
  plan: string,
  workloads: readonly string[],
): Promise<boolean> {
  const found = await db
    .select({ node: places.node })
    .from(places)
    .where(freePlaces(tenant, plan, workloads))
    .limit(1);
  return found.length > 0;
}

function freePlaces(tenant: string, plan: string, workloads: readonly string[]) {
  return matching(places, { tenant, plan }, isNull(places.pod), inArray(places.workload, [...workloads]));
}
