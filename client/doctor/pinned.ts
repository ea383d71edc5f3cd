import { replicasOf } from '../../src/model/replicas/replicas.ts';
import { workloadKey } from '../../src/model/snapshot.ts';
import { counted } from '../../src/model/values/counted.ts';
import { sumOfPrices } from '../../src/planning/report/wording.ts';
import type { ClusterState } from '../cluster/state.ts';
import { unsupported } from '../execute/plan/capabilities.ts';
import type { Finding } from './finding.ts';

/** How much of the bill no plan can touch, because pods that cannot move keep their nodes. */
export function pinnedShare(cluster: ClusterState, ungated?: string): Finding[] {
  const { nodes, workloads } = cluster.snapshot;
  const impossible = new Set(unsupported(cluster, { ungated }).map(({ workload }) => workload));
  const pinned = workloads.flatMap((each) =>
    replicasOf(each).flatMap(({ node, movable }) =>
      movable && !impossible.has(workloadKey(each)) ? [] : [{ node, workload: workloadKey(each) }],
    ),
  );
  if (pinned.length === 0) return [];
  const held = new Set(pinned.map(({ node }) => node));
  const bill = sumOfPrices(nodes);
  const isPriced = nodes.every(({ pricePerHour }) => pricePerHour !== undefined) && bill > 0n;
  const share = isPriced
    ? `, ${(100n * sumOfPrices(nodes.filter(({ name }) => held.has(name)))) / bill} % of the bill`
    : '';
  const causes = new Set<string>(cluster.immovable.map(({ reason }) => reason));
  if (impossible.size > 0) causes.add('not supported by apply on this cluster');
  return [
    {
      severity: 'info',
      code: 'pinned-share',
      objects: [...new Set(pinned.map(({ workload }) => `Workload ${workload}`))],
      reason: `Pods that cannot move keep ${held.size} of ${counted(nodes.length, 'nodes')}${share} (${[...causes].sort().join(', ')})`,
      remedy: '`kubectl restow plan` shows the largest causes and how to lift them',
    },
  ];
}
