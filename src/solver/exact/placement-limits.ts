/**
 * Limits on the final placement that topology rules imply. A limit on a domain of several nodes becomes a row of the
 * master problem. A limit on a single node is enforced within each pattern.
 */
import type { EndLimit, Instance, ItemRule, NodeLimits } from './instance-types.ts';
import { maxFinalCopies } from './item-rules.ts';

/** Limits beyond this number are dropped, those with the most movers first. The bound stays valid. */
const MAX_LIMITS = 150;

/** The limits for domains of several nodes. */
export function domainLimits(
  { movers, nodes, source }: Pick<Instance, 'movers' | 'nodes' | 'source'>,
  rules: readonly ItemRule[],
): EndLimit[] {
  const limits = rules.flatMap((itemRule) => {
    const { rule, counted } = itemRule;
    if (maxFinalCopies(itemRule, 0) === undefined) return [];
    const members = counted.filter((item) => item < movers).sort((a, b) => a - b);
    return Array.from({ length: rule.domains }, (_, domain): EndLimit => {
      const isHere = (item: number) => rule.domainOf[source[item]] === domain;
      const atStart = counted.filter(isHere).length;
      const pinned = counted.filter((item) => item >= movers && isHere(item)).length;
      const inside = Uint8Array.from({ length: nodes }, (__, n) => (rule.domainOf[n] === domain ? 1 : 0));
      return { movers: members, nodes: inside, most: (maxFinalCopies(itemRule, atStart) ?? 0) - pinned };
    }).filter(
      ({ nodes: inside, most }) => most < members.length && inside.indexOf(1) < inside.lastIndexOf(1),
    );
  });
  return limits.sort((a, b) => a.movers.length - b.movers.length).slice(0, MAX_LIMITS);
}

/** The limits for nodes that are a domain of their own. */
export function nodeLimits(
  { movers, nodes, source }: Pick<Instance, 'movers' | 'nodes' | 'source'>,
  rules: readonly ItemRule[],
): NodeLimits {
  const of: number[][] = Array.from({ length: movers }, () => []);
  const limits: Int32Array[] = [];
  for (const itemRule of rules) {
    const { rule, counted } = itemRule;
    if (maxFinalCopies(itemRule, 0) === undefined) continue;
    const members = counted.filter((item) => item < movers);
    const size = new Int32Array(rule.domains);
    for (const domain of rule.domainOf) if (domain >= 0) size[domain] += 1;
    const most = new Int32Array(nodes).fill(members.length);
    for (const [n, domain] of rule.domainOf.entries()) {
      if (domain < 0 || size[domain] > 1) continue;
      const atStart = counted.filter((item) => source[item] === n);
      const pinned = atStart.filter((item) => item >= movers).length;
      most[n] = (maxFinalCopies(itemRule, atStart.length) ?? 0) - pinned;
    }
    if (most.every((count) => count >= members.length)) continue;
    for (const i of members) of[i].push(limits.length);
    limits.push(most);
  }
  return {
    of,
    most: Array.from({ length: nodes }, (_, n) => Int32Array.from(limits, (most) => most[n])),
  };
}

/**
 * Whether one more can be counted against each of these limits.
 * @param left the remainder of each limit, [limit]
 */
export function withinLimits(left: Int32Array, limits: readonly number[]): boolean {
  let least = 0;
  // A limit is listed once for each member of a bundle that it counts.
  for (const l of limits) least = Math.min(least, --left[l]);
  for (const l of limits) left[l] += 1;
  return least >= 0;
}

/** Adds `sign` to the remainder of each of these limits. */
export function adjustLimits(left: Int32Array, limits: readonly number[], sign: number): void {
  for (const l of limits) left[l] += sign;
}
