import type { Context } from 'hono';
import type { TenantStore } from '../../store/tenant-store.ts';
import { faultOf } from '../http/observe.ts';
import type { AppEnv } from '../openapi/operation.ts';
import type { Service } from '../service.ts';

/** The database as a cache: what breaks in it costs the cache and never the answer. */
export interface Cache {
  /** Whether the database is bound and has answered all that it was asked in this request. */
  readonly isUp: boolean;
  /** What the query gives, or null once the database has failed: it is then not asked again in this request. */
  ask<T>(query: (store: TenantStore) => Promise<T>): Promise<T | null>;
}

export function openCache(context: Context<AppEnv>, { log }: Pick<Service, 'log'>): Cache {
  const store = context.get('store');
  let isUp = store !== undefined;
  return {
    get isUp() {
      return isUp;
    },
    async ask(query) {
      if (!isUp || !store) return null;
      try {
        return await query(store);
      } catch (error) {
        isUp = false;
        log({ level: 'warn', request: context.get('requestId'), ...faultOf(error) });
        return null;
      }
    },
  };
}
