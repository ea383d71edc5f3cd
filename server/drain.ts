import type { Server, ServerResponse } from 'node:http';
import { Server as TcpServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** The only server of a folder must make way for its successor. */
const SHORT_GRACE_MS = 5_000;
/** A replica outlasts the longest `Prefer: wait`. */
const LONG_GRACE_MS = 55_000;
/** Closing a connection between two requests could lose the second, so a busy client is first told to leave. */
const NOTICE_MS = 1_000;

/** Call before adding the request listener. @returns a function that stops the server once its requests are answered */
export function drainer(http: Server, isReplica: boolean): () => Promise<void> {
  const open = new Set<ServerResponse>();
  http.on('request', (_, response) => {
    if (!http.listening) response.shouldKeepAlive = false;
    open.add(response);
    response.once('close', () => open.delete(response));
  });
  return async () => {
    const timer = setTimeout(() => http.closeAllConnections(), isReplica ? LONG_GRACE_MS : SHORT_GRACE_MS);
    for (const response of open) response.shouldKeepAlive = false;
    // Unlike `http.close`, this leaves idle connections open.
    const closed = new Promise((resolve) => TcpServer.prototype.close.call(http, resolve));
    if (isReplica) await sleep(NOTICE_MS);
    http.close();
    await closed;
    clearTimeout(timer);
  };
}
