/** A scenario as lines for `tc -batch`. */
import { prefixLength } from '../inventory.ts';
import type { Scenario } from './scenario.ts';

/** The root handle marks a qdisc as Restow's, so cleaning up needs no state file. */
export const HANDLE = '7e57:';
const UPLINK = `${HANDLE}1`;
const UNLIMITED_MEGABITS = 400_000;
/** Lets a class catch up after a late timer. */
const BURST_MS = 10;
const PACKET_BYTES = 1_514;

const minorOf = (peer: number): string => (peer + 0x10).toString(16);

function htb(ceiling: number, guaranteed = ceiling): string {
  const burst = (megabits: number) =>
    Math.ceil(Math.min(2 ** 26, Math.max(2 * PACKET_BYTES, megabits * 125 * BURST_MS)));
  return `htb rate ${Math.ceil(guaranteed * 1000)}kbit ceil ${ceiling}mbit burst ${burst(guaranteed)} cburst ${burst(ceiling)} quantum 65536`;
}

/** Creates the tree with the first phase's values. @param defaultClass in hexadecimal, from 8000 */
export function setupRules(device: string, scenario: Scenario, defaultClass: string): string[] {
  const filters = scenario.peers
    .flatMap(({ addresses }, peer) => addresses.map((address) => ({ address, peer })))
    // The first match wins.
    .sort((a, b) => prefixLength(b.address) - prefixLength(a.address))
    .map(({ address, peer }) => {
      const match = address.includes(':') ? 'ipv6 prio 2 u32 match ip6' : 'ip prio 1 u32 match ip';
      return `filter add dev ${device} parent ${HANDLE} protocol ${match} dst ${address} flowid ${HANDLE}${minorOf(peer)}`;
    });
  return [
    `qdisc add dev ${device} root handle ${HANDLE} htb default ${defaultClass}`,
    `class add dev ${device} parent ${HANDLE} classid ${HANDLE}${defaultClass} ${htb(UNLIMITED_MEGABITS)}`,
    ...phaseRules(device, scenario, 0),
    ...filters,
  ];
}

/** Later phases change classes in place, which keeps queued packets. */
export function phaseRules(device: string, { phases }: Scenario, index: number): string[] {
  const verb = `${index === 0 ? 'add' : 'change'} dev ${device}`;
  const { links, uplink = UNLIMITED_MEGABITS } = phases[index];
  const rules = [`class ${verb} parent ${HANDLE} classid ${UPLINK} ${htb(uplink)}`];
  for (const [peer, { microseconds, megabitsPerSecond = uplink }] of links.entries()) {
    const minor = minorOf(peer);
    const ceiling = Math.min(megabitsPerSecond, uplink);
    // htb enforces a parent's limit only on what its children borrow.
    rules.push(
      `class ${verb} parent ${UPLINK} classid ${HANDLE}${minor} ${htb(ceiling, Math.min(ceiling, uplink / links.length))}`,
    );
    // Present from the start, so that a kernel without netem fails at once.
    if (!phases.some((phase) => phase.links[peer].microseconds > 0)) continue;
    // netem's limit includes the packets that it is delaying.
    const limit = 1_000 + Math.min(100_000, Math.ceil((ceiling * microseconds) / 8 / PACKET_BYTES));
    rules.push(
      `qdisc ${verb} parent ${HANDLE}${minor} handle ${minor}: netem delay ${microseconds}us limit ${limit}`,
    );
  }
  return rules;
}
