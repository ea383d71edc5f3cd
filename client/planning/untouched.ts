import { idleNodesNeeded } from '../../src/kubernetes/groups/minimums.ts';
import { showsMissingPods } from '../../src/kubernetes/input/completeness.ts';
import type { ClusterSnapshot } from '../../src/kubernetes/to-snapshot.ts';
import type { Options } from '../../src/model/options.ts';
import { occupiedNodes } from '../../src/model/replicas/placement.ts';

/** Empty nodes to keep and also exclude: filling one would let the plan remove another node in its place. */
export function untouchedNodes(cluster: ClusterSnapshot, pools: Options['pools'] = []): string[] {
  return [...idleNodesNeeded(cluster.snapshot, pools), ...seeminglyEmpty(cluster)];
}

/** In a dump that lacks pods, a node without any is probably not empty. It is neither removed nor filled. */
function seeminglyEmpty({ snapshot, warnings }: ClusterSnapshot): string[] {
  if (!warnings.some(({ code, subject }) => code === 'partial-dump' && showsMissingPods(subject))) return [];
  const occupied = occupiedNodes(snapshot);
  return snapshot.nodes.map(({ name }) => name).filter((name) => !occupied.has(name));
}
