/** Opens an outgoing connection: through a proxy, directly, or directly after the proxy has failed. */
import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { trustFor } from './trust.ts';
import { type Address, addressOf, dial, handshake, openTunnel, ProxyRefusal, proxyName } from './tunnel.ts';

export interface Route {
  readonly proxy?: string | undefined;
  /** When to go direct if the proxy opens no tunnel. A refusal is the status 403 or 407. Default: never. */
  readonly fallback?: 'always' | 'unless-refused' | undefined;
}

/** For the tunnel and the handshake together. An open connection has no limit here. */
const TIMEOUT_MS = { direct: 10_000, proxied: 30_000 };
/** After this silence of a proxy, a direct connection competes with it. A refusal that counts gets longer to arrive. */
const PATIENCE_MS = { always: 3000, 'unless-refused': 8000 };

const warned = new Set<string>();

/** @throws an error that names its cause and the proxy. Nothing of a request has been sent by then. */
export async function connectTo(
  url: URL,
  { proxy, fallback }: Route,
  tls: ConnectionOptions = {},
  stop?: AbortSignal,
): Promise<Socket> {
  const target = addressOf(url);
  const attempt = new AbortController();
  const signal = stop ? AbortSignal.any([attempt.signal, stop]) : attempt.signal;
  const timer = setTimeout(() => attempt.abort(), TIMEOUT_MS[proxy ? 'proxied' : 'direct']);
  let way = proxy ? `the proxy ${proxyName(proxy)} opened no tunnel: ` : '';
  try {
    let opened: Opened;
    if (!proxy) opened = { socket: await dial(target, signal) };
    else if (fallback) opened = await tunnelOrDirect(proxy, fallback, target, signal);
    else opened = { socket: await openTunnel(proxy, target, tls, signal) };
    way = proxy && !opened.isDirect ? `through the proxy ${proxyName(proxy)}: ` : '';
    if (url.protocol !== 'https:') return opened.socket;
    return await handshake(opened.socket, target.host, { ...tls, ...trustFor(tls) }, signal);
  } catch (error) {
    const why = signal.aborted ? 'timed out' : causeOf(error);
    attempt.abort();
    throw Object.assign(new Error(`${way}${why}`), { code: (error as NodeJS.ErrnoException).code });
  } finally {
    clearTimeout(timer);
  }
}

interface Opened {
  readonly socket: Socket;
  readonly isDirect?: boolean;
}

async function tunnelOrDirect(
  proxy: string,
  fallback: keyof typeof PATIENCE_MS,
  target: Address,
  signal: AbortSignal,
): Promise<Opened> {
  const [ofTunnel, ofDirect] = [new AbortController(), new AbortController()];
  const tunnel = openTunnel(proxy, target, {}, AbortSignal.any([signal, ofTunnel.signal])).then(
    (socket): Opened => ({ socket }),
  );
  const silence = new Promise<Error>((resolve) =>
    setTimeout(resolve, PATIENCE_MS[fallback], new Error('it did not answer')).unref(),
  );
  const first = await Promise.race([tunnel.catch((error: Error) => error), silence]);
  if (!(first instanceof Error)) return first;
  if (first instanceof ProxyRefusal && fallback !== 'always') throw first;
  const limit = setTimeout(() => ofDirect.abort(), TIMEOUT_MS.direct);
  const direct = dial(target, AbortSignal.any([signal, ofDirect.signal]))
    .then((socket): Opened => ({ socket, isDirect: true }))
    .finally(() => clearTimeout(limit));
  const opened = await Promise.any([tunnel, direct]).catch(({ errors }: AggregateError) => {
    throw new Error(errors.map(causeOf).join('; a direct connection failed too: '));
  });
  (opened.isDirect ? ofTunnel : ofDirect).abort();
  if (opened.isDirect && !warned.has(target.host)) {
    warned.add(target.host);
    process.stderr.write(
      `Warning: the proxy ${proxyName(proxy)} opened no tunnel to ${target.host} (${causeOf(first)}), so Restow connects directly. To skip the proxy, add ${target.host} to NO_PROXY.\n`,
    );
  }
  return opened;
}

/** A host with several addresses gives only a code. Node's advice on the system's CAs does not apply to Restow. */
export function causeOf(error: unknown): string {
  const { name, message, code } = error as NodeJS.ErrnoException;
  if (name === 'AbortError' || name === 'TimeoutError') return 'timed out';
  return (message || String(code)).replace(/; if the root CA is installed locally.*/s, '');
}
