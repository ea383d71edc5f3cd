import type { MiddlewareHandler } from 'hono';
import { routePath } from 'hono/route';
import { databaseFault } from '../../store/fault.ts';
import type { AppEnv } from '../openapi/operation.ts';
import type { RateLimit, Service } from '../service.ts';

/** Gives every request an ID, and logs one line for each response. */
export function observe({ log, newId }: Pick<Service, 'log' | 'newId'>): MiddlewareHandler<AppEnv> {
  return async (context, next) => {
    const request = newId();
    context.set('requestId', request);
    await next();
    context.res.headers.set('Restow-Request-Id', request);
    const limits = context.get('rateLimit');
    if (limits) setRateLimit(context.res.headers, limits);
    const { status } = context.res;
    const route = routePath(context, -1);
    log({
      level: status >= 500 ? 'error' : 'info',
      request,
      method: context.req.method,
      route: route === '/*' ? null : route,
      status,
      cache: context.get('cache'),
      work: context.get('work'),
      rejected: context.get('rejected'),
      refusal: context.get('refusal'),
    });
  };
}

/** The headers of draft-ietf-httpapi-ratelimit-headers-10. */
function setRateLimit(headers: Headers, { limit, windowSeconds, remaining, resetSeconds }: RateLimit): void {
  headers.set('RateLimit-Policy', `"key";q=${limit};w=${windowSeconds}`);
  headers.set('RateLimit', `"key";r=${Math.max(0, remaining)};t=${resetSeconds}`);
}

/**
 * The parts of an error that are safe to log: the database's message and the code location. Other messages may
 * quote the input.
 */
export function faultOf(error: unknown): { fault: string; at?: string } {
  const database = databaseFault(error);
  if (database !== null) return { fault: `database: ${database}` };
  if (!(error instanceof Error)) return { fault: typeof error };
  const frames = (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line));
  return {
    fault: error.name,
    at: frames
      .slice(0, 8)
      .map((line) => line.trim())
      .join(' | '),
  };
}
