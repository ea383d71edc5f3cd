import type { Instance, Judged, NodeLimits } from './instance-types.ts';
import { mostInEnd } from './side-rules.ts';

/** What rules say of the end, of every node that is a domain by itself. */
export function nodeLimits(
  { movers, nodes, source }: Pick<Instance, 'movers' | 'nodes' | 'source'>,
  rules: readonly Judged[],
): NodeLimits {
  const of: number[][] = Array.from({ length: movers }, () => []);
  const limits: Int32Array[] = [];
  for (const judged of rules) {
    const { rule, counted } = judged;
    if (mostInEnd(judged, 0) === undefined) continue;
    const members = counted.filter((item) => item < movers);
    const size = new Int32Array(rule.domains);
    for (const domain of rule.domainOf) if (domain >= 0) size[domain] += 1;
    const most = new Int32Array(nodes).fill(members.length);
    for (const [n, domain] of rule.domainOf.entries()) {
      if (domain < 0 || size[domain] > 1) continue;
      const there = counted.filter((item) => source[item] === n);
      const stay = there.filter((item) => item >= movers).length;
      most[n] = (mostInEnd(judged, there.length) ?? 0) - stay;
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

/** Whether what these limits count may come on top. @param left what each limit leaves, [limit] */
export function hasLeft(left: Int32Array, limits: readonly number[]): boolean {
  let least = 0;
  // The same limit may count several members of one lot.
  for (const l of limits) least = Math.min(least, --left[l]);
  for (const l of limits) left[l] += 1;
  return least >= 0;
}

export function countOff(left: Int32Array, limits: readonly number[], sign: number): void {
  for (const l of limits) left[l] += sign;
}
