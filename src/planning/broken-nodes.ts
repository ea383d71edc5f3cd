/** The nodes that the conversion has closed because they look broken, and the setting that opens them. */

import { byName } from '../model/snapshot/placement.ts';
import { withFacts } from '../model/snapshot/with-facts.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { joined, type Remedy } from '../reasons/remedies.ts';

export const IGNORE_FAULTS: Remedy = joined([{ unpin: ['node-broken'] }]);

/** Opens the nodes that are unschedulable only because they look broken. */
export function withBrokenNodesOpen(snapshot: Snapshot): Snapshot {
  const broken = brokenNodesIn(snapshot);
  const nodes = snapshot.nodes.map((node) =>
    broken.has(node.name) ? { ...node, unschedulable: false } : node,
  );
  return withFacts({ ...snapshot, nodes }, { ignoresFaults: true });
}

/** The nodes that the scheduler avoids too. It still fills a node that only looks broken. */
export function cordonedNodes(snapshot: Pick<Snapshot, 'nodes' | 'facts'>): Set<string> {
  const broken = brokenNodesIn(snapshot);
  return new Set(
    snapshot.nodes.flatMap(({ name, unschedulable }) => (unschedulable && !broken.has(name) ? name : [])),
  );
}

/** Each node's name with its signs, such as `n1 (KernelDeadlock=True)`, by name. */
export function brokenNodesIn(snapshot: Pick<Snapshot, 'facts'>): Map<string, string> {
  const signs = (snapshot.facts?.broken ?? [])
    .flatMap(({ subject: sign, nodes }) => nodes.map((node) => ({ node, sign })))
    .sort((a, b) => byName(a.node, b.node));
  return new Map(
    Array.from(
      Map.groupBy(signs, ({ node }) => node),
      ([node, all]) => [node, `${node} (${all.map(({ sign }) => sign).join(', ')})`],
    ),
  );
}
