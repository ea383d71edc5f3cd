import { BlockList, isIP } from 'node:net';

/**
 * The proxy that kubectl takes from the environment for a server. As in Go, loopback addresses get none, and
 * `NO_PROXY` holds domains, addresses and CIDR ranges, each with an optional port.
 */
export function proxyFor(server: URL, env: Readonly<Record<string, string | undefined>>): string | undefined {
  const variable = (name: string): string => env[name] || env[name.toLowerCase()] || '';
  const isSecure = server.protocol === 'https:';
  const proxy = variable(isSecure ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  const host = server.hostname.replace(/^\[|\]$/g, '');
  const port = server.port || (isSecure ? '443' : '80');
  const exempt = ['127.0.0.0/8', '::1', ...variable('NO_PROXY').toLowerCase().split(',')];
  if (proxy === '' || host === 'localhost' || exempt.some((entry) => covers(entry.trim(), host, port)))
    return undefined;
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}

function covers(entry: string, host: string, port: string): boolean {
  if (entry === '*') return true;
  const [, name = entry, ownPort = port] = /^\[?(.+?)\]?(?<=\]|^[^:]+):(\d+)$/.exec(entry) ?? [];
  if (ownPort !== port || name === '') return false;
  if (!isIP(host))
    return /^\*?\./.test(name) ? host.endsWith(name.replace('*', '')) : `.${host}`.endsWith(`.${name}`);
  const [family, width] = isIP(host) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, address = name, bits = width] = /^(.+)\/(\d+)$/.exec(name) ?? [];
  if (isIP(address) !== isIP(host) || Number(bits) > width) return false;
  const range = new BlockList();
  range.addSubnet(address, Number(bits), family);
  return range.check(host, family);
}
