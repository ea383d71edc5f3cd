import type {
  Balancer,
  Facts,
  MissedTargets,
  NamedNodes,
  NodeNeed,
  Router,
  RoutingFacts,
} from '../../../src/model/snapshot/facts.ts';
import type { RoutingPatch } from '../../../src/model/snapshot/routing-patch.ts';
import { type Copy, fields, list, type Rename, same } from './fields.ts';

/** @param workload renames a reference to a workload */
export function factsCopy(rename: Rename, workload: Copy<string>): Copy<Facts> {
  const subject: Copy<string> = (text) => rename('object', text);
  const nodes = list((name: string) => rename('node', name));
  const workloads = list(workload);
  const named = list(fields<NamedNodes>({ subject, nodes }));
  const localServices = list(fields<NonNullable<Balancer['localServices']>[number]>({ subject, workloads }));
  return fields<Facts>({
    needs: list(fields<NodeNeed>({ kind: same, subject, nodes, label: subject })),
    balancers: list(fields<Balancer>({ subject, nodes, takesNewNodes: same, localServices })),
    replaceableNodes: nodes,
    daemons: named,
    broken: named,
    fullGroupNodes: nodes,
    untestedDevices: nodes,
    flatRateNodes: nodes,
    guessedNodes: nodes,
    cloudNodes: nodes,
    emptyDirWorkloads: workloads,
    keepsEmptyDirs: same,
    futurePods: named,
    unplacedOwners: list(subject),
    ignoresFaults: same,
    ignoresResizes: same,
    ignoresTaintedPools: same,
    readsUsage: same,
    targets: fields<MissedTargets>({
      missed: workloads,
      others: workloads,
      floorMicroseconds: same,
      leastGainMicroseconds: same,
    }),
    partialDump: same,
    rightSized: same,
    whatIf: same,
    refusesPods: same,
    growthPercent: same,
    growth: fields<{ grown: number; capped: number }>({ grown: same, capped: same }),
    routing: fields<RoutingFacts>({
      directCallers: workloads,
      meshed: workloads,
      routers: list(fields<Router>({ name: same, callers: workloads, ignores: same, condition: same })),
      newerValues: workloads,
      patchesSetHints: same,
      ambiguous: workloads,
      patchable: workloads,
    }),
    partlyCalled: workloads,
    routingPatches: list(
      fields<RoutingPatch>({
        workload,
        services: list(subject),
        remedy: same,
        removesHints: same,
        savedPerHour: same,
      }),
    ),
  });
}
