import { withOpenable } from '../options/openable.ts';
import { withPlaceLabels } from '../places/place-labels.ts';
import type { Warning } from '../plan.ts';
import { HOSTNAME, podDemands, ZONE } from '../scheduling/pod-selection.ts';
import type { OpenablePool } from '../snapshot/node-groups.ts';
import { byName, countReplicas } from '../snapshot/placement.ts';
import { type Snapshot, workloadKey } from '../snapshot.ts';
import { someOf } from '../values/prose.ts';
import { nearestName, nearestNames } from '../values/similar.ts';

/** Warns of the topology keys of required rules that no node and no pool of a hand-written snapshot has. */
export function unknownTopologyKeys(snapshot: Snapshot, pools: readonly OpenablePool[] = []): Warning[] {
  if (snapshot.defaults) return [];
  const uses = snapshot.workloads
    .filter((workload) => workload.pending || countReplicas(workload) > 0)
    .flatMap((workload) =>
      Object.values(podDemands(workload))
        .flat()
        .map(({ topologyKey }) => ({ topologyKey, workload: workloadKey(workload) })),
    );
  if (uses.length === 0) return [];
  const samples = pools.map((pool) => ({ ...pool, count: 1 }));
  const { nodes } = withPlaceLabels(withOpenable(snapshot, samples));
  const known = [...new Set([HOSTNAME, ...nodes.flatMap(({ labels = {} }) => Object.keys(labels))])].sort(
    byName,
  );
  const unknown = uses.filter(({ topologyKey }) => !known.includes(topologyKey));
  return Array.from(
    Map.groupBy(unknown, ({ topologyKey }) => topologyKey),
    ([key, some]): Warning => {
      const workloads = [...new Set(some.map(({ workload }) => workload))].sort(byName);
      const nearest = nearestName(key, known) ?? nearestNames(key, known, 1)[0];
      const advice = key === ZONE ? ' To name the zones, give each node a location.' : '';
      return {
        code: 'implausible-amount',
        cause: 'unknown-topology-key',
        subject: key,
        workloads,
        message: `No node has the topology key ${key} of ${someOf(workloads)}; the nearest is ${nearest}.${advice} Without the key, an anti-affinity has no effect, and a spread or affinity allows no node.`,
      };
    },
  );
}
