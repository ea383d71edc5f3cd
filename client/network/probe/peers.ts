import { Resolver } from 'node:dns/promises';
import { BlockList, isIP, isIPv6 } from 'node:net';

/**
 * Whether an address belongs to a probe. The list is the probe's own, so even a collector cannot aim it elsewhere.
 * @param peers addresses, or names such as a headless Service's, which are resolved on each call
 * @param resolver queries DNS directly, because musl's getaddrinfo truncates long answers
 */
export async function isPeer(
  address: string,
  peers: readonly string[],
  resolver: Resolver = new Resolver({ timeout: 2_000, tries: 2 }),
): Promise<boolean> {
  if (isIP(address) === 0) return false;
  const family = (ip: string) => (isIPv6(ip) ? 'ipv6' : 'ipv4');
  const resolve = (name: string) => (isIPv6(address) ? resolver.resolve6(name) : resolver.resolve4(name));
  const answers = await Promise.allSettled(peers.map((peer) => (isIP(peer) ? [peer] : resolve(peer))));
  const known = new BlockList();
  for (const answer of answers)
    if (answer.status === 'fulfilled') for (const ip of answer.value) known.addAddress(ip, family(ip));
  if (known.check(address, family(address))) return true;
  const failed = answers.find((answer) => answer.status === 'rejected');
  if (failed) throw new Error(`cannot resolve the probe's peers: ${failed.reason.message}`);
  return false;
}
