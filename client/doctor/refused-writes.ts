import { replicasOf } from '../../src/model/replicas/replicas.ts';
import { workloadKey } from '../../src/model/snapshot.ts';
import type { Kube } from '../cluster/kube.ts';
import type { ClusterState } from '../cluster/state.ts';
import { listServices } from '../execute/objects/services.ts';
import { unsupported } from '../execute/plan/capabilities.ts';
import { DryRun, type Rejection } from '../execute/preflight/dry-run.ts';
import { gateApi } from '../execute/scheduling-gate/gate.ts';
import type { Finding } from './finding.ts';

/** Dry-runs the move of one pod of each workload that a plan may move. */
export async function tryMoves(kube: Kube, cluster: ClusterState, hasSweeper = false): Promise<Rejection[]> {
  const api = await gateApi(kube);
  const capabilities = {
    ungated: api && hasSweeper ? undefined : 'without gates',
    services: await listServices(kube),
  };
  const impossible = new Set(unsupported(cluster, capabilities).map(({ workload }) => workload));
  const moves = cluster.snapshot.workloads.flatMap((each) => {
    const [workload, replica] = [workloadKey(each), replicasOf(each).find(({ movable }) => movable)];
    if (replica === undefined || impossible.has(workload)) return [];
    return {
      workload,
      replica: replica.name,
      from: replica.node,
      to: replica.node,
      mode: each.mode ?? 'surge',
    };
  });
  const dryRun = new DryRun(kube, cluster.collected, { ...capabilities, api, ignoresRights: true });
  await dryRun.check(moves);
  return dryRun.rejections;
}

/** One finding for each cause. */
export function refusedWrites(rejections: readonly Rejection[]): Finding[] {
  const groups = Map.groupBy(rejections, ({ why, instead }) => `${instead} ${why}`);
  return Array.from(groups.values(), (some): Finding => {
    const [{ why, instead }] = some;
    return {
      severity: instead ? 'info' : 'warning',
      code: instead ? 'other-way' : 'refused-write',
      objects: some.map(({ what }) => what),
      reason: `A dry run fails: ${why}`,
      remedy: instead
        ? `No action needed. Instead, ${instead}`
        : 'Allow the write, or plan with --exclude-workloads. Until then, apply leaves these pods in place',
    };
  });
}
