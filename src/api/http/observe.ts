import type { MiddlewareHandler } from 'hono';
import { routePath } from 'hono/route';
import { loadOf } from '../../admission/load.ts';
import { databaseFault } from '../../store/fault.ts';
import type { Actor, AppEnv } from '../context.ts';
import type { RateLimit, Service } from '../service.ts';

/** Gives every request an ID, and logs one line for each response. */
export function observe({ log, newId }: Pick<Service, 'log' | 'newId'>): MiddlewareHandler<AppEnv> {
  return async (context, next) => {
    const request = newId();
    const start = loadOf(context.req.raw)?.state.startedAt ?? Date.now();
    context.set('requestId', request);
    await next();
    context.res.headers.set('Restow-Request-Id', request);
    const limits = context.get('rateLimit');
    if (limits) setRateLimit(context.res.headers, limits);
    const { status } = context.res;
    const route = routePath(context, -1);
    const actor: Actor | undefined = context.get('actor');
    const problem = context.get('problem');
    log({
      level: status >= 500 ? 'error' : 'info',
      request,
      method: context.req.method,
      route: route === '/*' ? null : route,
      status,
      tenant: actor?.tenant,
      caller: actor?.id,
      durationMs: Math.max(0, Date.now() - start),
      problem: problem?.code,
      claims: problem?.claims,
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
 * The parts of an error that are safe to log: the database's message, the error's code and its location. Other
 * messages may quote the input.
 */
export function faultOf(error: unknown): { fault: string; code?: string; at?: string } {
  const code = errorCode(error);
  return { ...describe(error), ...(code && { code }) };
}

/** The first code in a chain of causes, such as an SQLSTATE or `ECONNRESET`. */
export function errorCode(error: unknown, depth = 4): string | undefined {
  const { code, cause } = Object(error);
  if (typeof code === 'string' && /^[A-Z\d_]{1,60}$/.test(code)) return code;
  return cause && depth > 0 ? errorCode(cause, depth - 1) : undefined;
}

function describe(error: unknown): { fault: string; at?: string } {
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
