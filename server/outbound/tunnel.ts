/** Opens a tunnel through an HTTP or SOCKS proxy. */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, isIP, isIPv6, type Socket } from 'node:net';
import { unescape } from 'node:querystring';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { proxyTrustFor } from './trust.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The proxy has answered, and forbids the connection. */
export class ProxyRefusal extends Error {}

const DEFAULT_PORTS: Partial<Record<string, number>> = { 'http:': 80, 'https:': 443 };
const SOCKS_PORT = 1080;

export function addressOf({ hostname, port, protocol }: URL): Address {
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port || (DEFAULT_PORTS[protocol] ?? SOCKS_PORT)),
  };
}

/** A proxy's address without its user and password. */
export function proxyName(proxy: string): string {
  return proxy.replace(/^(\w+:\/\/)?.*@/s, '$1');
}

/** @param signal destroys the socket, also after it has connected */
export async function dial(address: Address, signal: AbortSignal): Promise<Socket> {
  const socket = connect({
    ...address,
    signal,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: 60_000,
  });
  // Whoever uses the socket gets its errors. One that is abandoned must not end the process.
  await once(
    socket.on('error', () => undefined),
    'connect',
  );
  return socket;
}

export async function handshake(
  socket: Socket,
  host: string,
  tls: ConnectionOptions,
  signal: AbortSignal,
): Promise<Socket> {
  const secure = connectTls({ ...tls, socket, host, servername: tls.servername ?? (isIP(host) ? '' : host) });
  await once(
    secure.on('error', () => undefined),
    'secureConnect',
    { signal },
  );
  return secure;
}

/** @param tls the options for the target */
export async function openTunnel(
  proxy: string,
  target: Address,
  tls: ConnectionOptions,
  signal: AbortSignal,
): Promise<Socket> {
  const url = URL.parse(proxy);
  if (url?.protocol.startsWith('socks')) return socksTunnel(url, target, signal);
  if (!url || !DEFAULT_PORTS[url.protocol]) throw new Error('it is not an http, https or socks5 URL');
  const { Client } = await import('undici');
  const plain = await dial(addressOf(url), signal);
  const open =
    url.protocol === 'https:'
      ? await handshake(plain, addressOf(url).host, proxyTrustFor(tls), signal)
      : plain;
  const client = new Client(url.origin, { connect: (_, done) => queueMicrotask(() => done(null, open)) });
  const host = `${isIPv6(target.host) ? `[${target.host}]` : target.host}:${target.port}`;
  const login = Buffer.from(`${unescape(url.username)}:${unescape(url.password)}`).toString('base64');
  const headers = {
    host,
    ...((url.username || url.password) && { 'proxy-authorization': `Basic ${login}` }),
  };
  const { statusCode, socket } = await client
    .connect({ path: host, headers, signal })
    .finally(() => client.destroy());
  if (statusCode === 200) return socket as Socket;
  socket.destroy();
  throw new (statusCode === 403 || statusCode === 407 ? ProxyRefusal : Error)(`it returned ${statusCode}`);
}

/** The proxy resolves the name, as for kubectl. If it cannot, it gets the address that this machine knows. */
async function socksTunnel(url: URL, { host, port }: Address, signal: AbortSignal): Promise<Socket> {
  const { SocksClient } = await import('socks');
  const type = url.protocol.startsWith('socks4') ? 4 : 5;
  const proxy = {
    ...addressOf(url),
    type,
    userId: unescape(url.username),
    password: unescape(url.password),
  } as const;
  const to = async (name: string): Promise<Socket> => {
    const open = await dial(addressOf(url), signal);
    const destination = { host: name, port };
    const { socket } = await SocksClient.createConnection({
      proxy,
      command: 'connect',
      destination,
      existing_socket: open,
    });
    return socket;
  };
  return to(host).catch(async (error: Error) => {
    if (/NotAllowed|authentication/i.test(error.message)) throw new ProxyRefusal(error.message);
    const mayResolve = /^socks[45]:$/.test(url.protocol) && !isIP(host) && /rejected/.test(error.message);
    const found = mayResolve && (await lookup(host).catch(() => undefined));
    if (!found) throw error;
    return to(found.address);
  });
}
