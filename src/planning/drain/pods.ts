/** Picks a snapshot's replicas by their pods' names, as `namespace/name`. */
import { withoutPins } from '../../model/replicas/lift-pins.ts';
import { type Replica, replicasOf } from '../../model/replicas/replicas.ts';
import { type Snapshot, type Workload, workloadKey } from '../../model/snapshot.ts';

export interface HostedPod {
  readonly pod: string;
  readonly workload: Workload;
  readonly replica: Replica;
}

function podName({ namespace = 'default' }: Workload, replica: string): string {
  return `${namespace}/${replica}`;
}

export function podOfMove({
  workload,
  replica,
}: {
  readonly workload: string;
  readonly replica: string;
}): string {
  return `${workload.split('/')[0]}/${replica}`;
}

export function hostedPods({ workloads }: Snapshot, nodes: Iterable<string>): HostedPod[] {
  const hosts = new Set(nodes);
  return workloads.flatMap((workload) =>
    replicasOf(workload)
      .filter(({ node }) => hosts.has(node))
      .map((replica) => ({ pod: podName(workload, replica.name), workload, replica })),
  );
}

export function withoutReplicas(snapshot: Snapshot, pods: ReadonlySet<string> = new Set()): Snapshot {
  if (pods.size === 0) return snapshot;
  const workloads = snapshot.workloads.map((workload) => {
    const all = replicasOf(workload);
    const kept = all.filter(({ name }) => !pods.has(podName(workload, name)));
    if (kept.length === all.length) return workload;
    const listed = new Map(
      Array.isArray(workload.replicas) ? workload.replicas.map((each) => [each.name, each]) : [],
    );
    return {
      ...workload,
      replicas: kept.map(({ name, node, variant }) => listed.get(name) ?? { ...variant, name, node }),
    };
  });
  return { ...snapshot, workloads };
}

/** The snapshot in which no pin or role holds these pods, or the others of their workloads. */
export function withFreePods(snapshot: Snapshot, pods: readonly HostedPod[]): Snapshot {
  return withoutPins(
    snapshot,
    pods.map(({ workload }) => workloadKey(workload)),
  );
}
