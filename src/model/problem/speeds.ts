import type { Problem } from '../problem.ts';
import type { Snapshot } from '../snapshot.ts';

/**
 * The bandwidth between two nodes, in Mbit/s: the lowest of the pair's, the sender's and the receiver's. If none
 * is stated, it is the highest stated anywhere, or else 1.
 */
export function speedsOf({ bandwidth }: Snapshot, nodeNames: readonly string[]): Problem['speed'] {
  const { pairs = [], uplinks = [] } = bandwidth ?? {};
  const size = nodeNames.length;
  const index = new Map(nodeNames.map((name, node) => [name, node]));
  const at = (name: string) => index.get(name) ?? -1;
  const ofPair = new Map(
    pairs.map(({ from, to, megabitsPerSecond }) => [at(from) * size + at(to), megabitsPerSecond]),
  );
  const ofNode = new Map(uplinks.map(({ node, megabitsPerSecond }) => [at(node), megabitsPerSecond]));
  const most = [...ofPair.values(), ...ofNode.values()].reduce((a, b) => Math.max(a, b), 0) || 1;
  return (from, to) =>
    Math.min(ofPair.get(from * size + to) ?? most, ofNode.get(from) ?? most, ofNode.get(to) ?? most);
}
