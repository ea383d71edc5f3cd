import { formatDecimal } from '../decimal.ts';
import { BIT_DECIMALS, roomOn } from '../snapshot/bandwidth.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import { type LimitedLink, LinkLoads } from './link-loads.ts';

type Rule = 'bandwidth' | 'uplink-bandwidth';

const linksOf = ({ links }: IndexedSnapshot, rule: Rule): readonly LimitedLink[] =>
  links?.links.filter(({ to }) => (to === undefined) === (rule === 'uplink-bandwidth')) ?? [];

/** Links whose load exceeds both their limit and their initial load, reported for the slot that adds the traffic. */
export function overloaded({ indexed, options, replay }: CheckContext, rule: Rule): Violation[] {
  const links = linksOf(indexed, rule);
  if (!indexed.links || links.length === 0) return [];
  const walk = new LinkLoads(indexed.links, links);
  const start = [...walk.loads];
  const raisedBy = (change: () => void, slot: number): Violation[] => {
    walk.touched.clear();
    change();
    return Array.from(walk.touched).flatMap(([link, before]): Violation[] => {
      const load = walk.loads[link];
      const room = roomOn(links[link].megabitsPerSecond, options.bandwidthHeadroom);
      const over = load - larger(room, start[link]);
      return load > before && over > 0n ? [overload(rule, slot, links[link], over)] : [];
    });
  };
  // Under a local route, a callee that leaves sends its callers' traffic over other links.
  return replay.flatMap(({ carried }, index) => [
    ...raisedBy(() => walk.arrive(carried), index + 1),
    ...raisedBy(() => walk.leave(carried), index + 1),
  ]);
}

/** Links that carry more than their bandwidth at the start, by name. */
export function overloadedAtStart(indexed: IndexedSnapshot, rule: Rule): Violation[] {
  const links = linksOf(indexed, rule);
  if (!indexed.links || links.length === 0) return [];
  const { loads } = new LinkLoads(indexed.links, links);
  return links.flatMap((link, i): Violation[] => {
    const over = loads[i] - roomOn(link.megabitsPerSecond);
    return over > 0n ? [overload(rule, 0, link, over)] : [];
  });
}

function larger(a: bigint, b: bigint): bigint {
  if (a > b) return a;
  return b;
}

function overload(rule: Rule, slot: number, { subject }: LimitedLink, over: bigint): Violation {
  const excess = formatDecimal(over, BIT_DECIMALS);
  const link = rule === 'bandwidth' ? `the link ${subject}` : `the uplink of ${subject}`;
  return { rule, slot, subject, excess, message: `${link} exceeds its bandwidth limit by ${excess} bit/s` };
}
