import type { Context } from 'hono';
import type { TenantStore } from '../../store/tenant-store.ts';
import type { AppEnv } from '../context.ts';
import { RequestProblem } from './problem.ts';

/** The caller's tenant store, for an operation that requires a database. */
export function storeOf(context: Context<AppEnv>): TenantStore {
  const store = context.get('store');
  if (!store) throw new RequestProblem('database-unavailable', 'No database is bound.');
  return store;
}
