/** The nodes that the conversion has closed because they look broken, and the setting that opens them. */

import { byName } from '../model/replicas/placement.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { notedNodes } from '../model/warnings/node-notes.ts';
import { joined, type Remedy } from '../reasons/remedies.ts';

export const IGNORE_FAULTS: Remedy = joined([{ unpin: ['node-broken'] }]);

/** Each node's name with its signs, such as `n1 (KernelDeadlock=True)`, by name. */
export function brokenNodesIn(snapshot: Snapshot): Map<string, string> {
  const signs = [...notedNodes(snapshot, 'broken-nodes')]
    .flatMap(([sign, nodes]) => nodes.map((node) => ({ node, sign })))
    .sort((a, b) => byName(a.node, b.node));
  return new Map(
    Array.from(
      Map.groupBy(signs, ({ node }) => node),
      ([node, all]) => [node, `${node} (${all.map(({ sign }) => sign).join(', ')})`],
    ),
  );
}
