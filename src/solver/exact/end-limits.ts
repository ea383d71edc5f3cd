import type { EndLimit, Instance, Judged } from './instance-types.ts';
import { mostInEnd } from './side-rules.ts';

/** More of them than this are left out, those about most movers first: the bound stays valid. */
const MAX_LIMITS = 150;

/** What rules say of the end, in domains of several nodes. */
export function endLimits(
  { movers, nodes, source }: Pick<Instance, 'movers' | 'nodes' | 'source'>,
  rules: readonly Judged[],
): EndLimit[] {
  const limits = rules.flatMap((judged) => {
    const { rule, counted } = judged;
    if (mostInEnd(judged, 0) === undefined) return [];
    const members = counted.filter((item) => item < movers).sort((a, b) => a - b);
    return Array.from({ length: rule.domains }, (_, domain): EndLimit => {
      const isHere = (item: number) => rule.domainOf[source[item]] === domain;
      const there = counted.filter(isHere).length;
      const stay = counted.filter((item) => item >= movers && isHere(item)).length;
      const inside = Uint8Array.from({ length: nodes }, (__, n) => (rule.domainOf[n] === domain ? 1 : 0));
      return { movers: members, nodes: inside, most: (mostInEnd(judged, there) ?? 0) - stay };
    }).filter(
      ({ nodes: inside, most }) => most < members.length && inside.indexOf(1) < inside.lastIndexOf(1),
    );
  });
  return limits.sort((a, b) => a.movers.length - b.movers.length).slice(0, MAX_LIMITS);
}
