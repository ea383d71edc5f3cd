import type pg from 'pg';
import { KeyLimits } from '../../src/cloudflare/key-limits.ts';
import type { Platform } from '../../src/platform/platform.ts';
import { BEGIN, transaction } from './connection.ts';
import { toPostgres } from './d1.ts';

/** Limits that all replicas share. Each caller has a row, whose lock replaces the write lock. */
export function sharedLimiter(pool: pg.Pool): Platform['limiter'] {
  const change = <T>(key: string, work: (limits: KeyLimits) => T): Promise<T> =>
    transaction(pool, BEGIN, async (client) => {
      const caller = toPostgres(key);
      const { rows } = await client.query<{ state: Record<string, unknown> }>(
        `INSERT INTO restow_limits VALUES ($1, '{}', now()) ON CONFLICT (caller) DO UPDATE SET used_at = now() RETURNING state`,
        [caller],
      );
      const { state } = rows[0];
      const result = work(
        new KeyLimits({ get: (name) => state[name], put: (name, value) => Reflect.set(state, name, value) }),
      );
      await client.query('UPDATE restow_limits SET state = $2 WHERE caller = $1', [caller, state]);
      return result;
    });
  return (key) => ({
    take: (limit) => change(key, (limits) => limits.take(limit)),
    begin: (request, most) => change(key, (limits) => limits.begin(request, most)),
    end: (request) => change(key, (limits) => limits.end(request)),
  });
}

export async function clearIdleLimits(pool: pg.Pool): Promise<void> {
  await pool.query("DELETE FROM restow_limits WHERE used_at < now() - interval '1 hour'");
}
