import { ConnectionError, RestowError } from './errors.ts';
import { RETRYABLE_POST } from './generated/retryable.ts';

export interface TransportOptions {
  /** Retries after the first attempt. Default: 4. */
  maxRetries?: number;
  /** Time allowed per attempt until the response starts. Default: 330,000, which covers the longest solve. */
  timeoutMs?: number;
  fetch?: typeof fetch;
}

const MAX_PAUSE_MS = 60_000;

/** A `fetch` that adds idempotency keys, retries where that is safe, and throws typed errors. */
export function createTransport({ maxRetries = 4, ...options }: TransportOptions): typeof fetch {
  return async (input, init) => {
    const request = new Request(input, init);
    const isPost = request.method === 'POST';
    const isSafe = !isPost || RETRYABLE_POST.test(new URL(request.url).pathname);
    // randomUUID is missing on pages served over plain HTTP.
    if (isPost && !request.headers.has('Idempotency-Key'))
      request.headers.set('Idempotency-Key', crypto.getRandomValues(new Uint32Array(4)).join('-'));
    for (let attempt = 0; ; attempt++) {
      const result = await send(request, options);
      if (!(result instanceof Error) && result.status < 400) return result;
      const error = await toError(result);
      if (attempt >= maxRetries || !isRetryable(error, isSafe)) throw error;
      await sleep(pauseMs(result, attempt), request.signal);
    }
  };
}

async function send(
  request: Request,
  { timeoutMs = 330_000, fetch: call = fetch }: TransportOptions,
): Promise<Response | ConnectionError> {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), timeoutMs);
  try {
    return await call(request.clone(), { signal: AbortSignal.any([request.signal, timeout.signal]) });
  } catch (cause) {
    request.signal.throwIfAborted();
    return new ConnectionError(`No response from ${new URL(request.url).host}.`, { cause });
  } finally {
    clearTimeout(timer);
  }
}

async function toError(result: Response | ConnectionError): Promise<RestowError | ConnectionError> {
  return result instanceof Error ? result : new RestowError(result, await result.json().catch(() => null));
}

function isRetryable(error: RestowError | ConnectionError, isSafe: boolean): boolean {
  if (error instanceof ConnectionError) return isSafe;
  return (
    error.status === 429 ||
    error.code === 'idempotency-key-in-use' ||
    (isSafe && [502, 503, 504].includes(error.status))
  );
}

function pauseMs(result: Response | ConnectionError, attempt: number): number {
  const seconds = result instanceof Error ? '' : (result.headers.get('Retry-After') ?? '');
  return Math.min(
    MAX_PAUSE_MS,
    /^\d+$/.test(seconds) ? 1_000 * Number(seconds) : 250 * 2 ** attempt * (1 + Math.random()),
  );
}

export function sleep(milliseconds: number, signal: AbortSignal | null): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = () => {
      clearTimeout(timer);
      reject(signal?.reason);
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener('abort', abort);
      resolve();
    }, milliseconds);
    signal?.addEventListener('abort', abort, { once: true });
  });
}
