import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, isIPv6 } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import { isLoopback } from '../src/events/receiver.ts';
import { readSettings, type Settings } from '../src/platform/settings.ts';
import { recoverJobs } from '../src/store/due-jobs.ts';
import { defaultRetention, lockFolder, openDatabase } from './database.ts';
import { createNodeRuntime, type NodeOptions } from './platform.ts';
import { asD1 } from './sqlite-d1.ts';

export interface ServerOptions extends Pick<NodeOptions, 'threads' | 'log' | 'fetch'> {
  host: string;
  /** 0 picks a free port. */
  port: number;
  data: string;
  env: Readonly<Record<string, string | undefined>>;
}

export interface RunningServer {
  url: string;
  settings: Settings;
  close(): Promise<void>;
}

const SHUTDOWN_GRACE_MS = 5_000;
/** Longer than the 60 seconds for which load balancers commonly reuse a connection. */
const KEEP_ALIVE_MS = 75_000;
/** The longest valid query is 120 kB once it is percent-encoded. Node's default would answer it with a bare 431. */
const MAX_HEADER_BYTES = 192 * 1024;

/** @throws RangeError for invalid settings */
export async function startServer({
  host,
  port,
  data,
  env,
  ...options
}: ServerOptions): Promise<RunningServer> {
  const hostname = isIPv6(host) ? `[${host}]` : host;
  const KEYS = keysFor(hostname, env['KEYS']);
  const opened: { close(): unknown }[] = [lockFolder(data)];
  const close = async () => {
    while (opened.length > 0) await opened.pop()?.close();
  };
  try {
    const sqlite = openDatabase(data);
    opened.push(sqlite);
    const settings = readSettings({ ...env, KEYS }, defaultRetention(sqlite));
    const db = asD1(sqlite);
    await recoverJobs(db, Date.now());
    const runtime = createNodeRuntime({ ...options, db, data, settings });
    opened.push(runtime);
    const listener = getRequestListener((request) => runtime.fetch(withForwardedScheme(request)), {
      overrideGlobalObjects: false,
    });
    const http = createServer(
      { keepAliveTimeout: KEEP_ALIVE_MS, maxHeaderSize: MAX_HEADER_BYTES },
      listener,
    ).listen(port, host);
    await once(http, 'listening');
    opened.push({ close: () => drain(http) });
    runtime.start();
    return { url: `http://${hostname}:${(http.address() as AddressInfo).port}`, settings, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Whether a server on this address requires API keys. */
export function keysFor(hostname: string, setting: string | undefined): Settings['keys'] {
  const keys = setting || (isLoopback(hostname) ? 'off' : 'on');
  if (keys !== 'on' && keys !== 'off') throw new RangeError(`KEYS: expected on or off, found "${keys}".`);
  if (keys === 'off' && !isLoopback(hostname))
    throw new RangeError(`API keys are required on ${hostname}. They can be off only on a loopback address.`);
  return keys;
}

/** Behind a TLS proxy, the webhook and extender URLs that the API returns must begin with https. */
function withForwardedScheme(request: Request): Request {
  if (request.headers.get('X-Forwarded-Proto') !== 'https') return request;
  const { url, method, headers, body } = request;
  return new Request(url.replace(/^http:/, 'https:'), {
    method,
    headers,
    body,
    duplex: 'half',
  } as RequestInit);
}

async function drain(http: Server): Promise<void> {
  const timer = setTimeout(() => http.closeAllConnections(), SHUTDOWN_GRACE_MS);
  await new Promise((resolve) => http.close(resolve));
  clearTimeout(timer);
}
