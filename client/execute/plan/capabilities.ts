/** Finds the workloads that no move method can move in a given cluster. */

import type { Pod } from 'kubernetes-types/core/v1';
import { REMOVABLE } from '../../../src/kubernetes/input/annotations.ts';
import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { podKey } from '../../../src/later-checks/pod-key.ts';
import { type Replica, replicasOf } from '../../../src/model/replicas/replicas.ts';
import { unreachedNodes } from '../../../src/model/scheduling/borders.ts';
import { type Snapshot, type Workload, workloadKey } from '../../../src/model/snapshot.ts';
import { hasPolicies } from '../../cluster/admission-policies.ts';
import type { Kube } from '../../cluster/kube.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { type Group, groupFor, hashLabelOf, stopsFirst, unsupportedCause } from '../groups/group.ts';
import { podsByName } from '../objects/lookup.ts';
import { controllerOf, isReady, nameOf } from '../objects/pods.ts';
import { listServices, type Services, unservedReason } from '../objects/services.ts';

/** The facts that limit the move methods in a cluster. */
export interface Capabilities {
  /** Why pods cannot be gated, as `without …`. */
  readonly ungated: string | undefined;
  /** False when pods may not be created. */
  readonly adopt?: boolean | undefined;
  readonly services?: Services | undefined;
  /** Uids of Deployments whose replica count keeps being reset. */
  readonly contested?: ReadonlySet<string | undefined>;
  /** Why pods could not be replaced, by the uid of their controller. */
  readonly refused?: ReadonlyMap<string, string>;
}

export interface Unsupported {
  readonly workload: string;
  readonly reason: string;
  /** The reason without the name of the controller, so that workloads can share it. */
  readonly cause?: string | undefined;
}

export const NEEDS_DRY_RUN = 'the dry run before its restart needs the agent policy adopt: true';
const UNSTEERED = `the scheduler could restart it on a node without outside traffic. If its load balancer uses every node, annotate the Service ${REMOVABLE}=true`;

/** Workloads that the snapshot lets move and `apply` cannot. */
export function unsupported(
  { snapshot, collected }: Pick<ClusterState, 'snapshot' | 'collected'>,
  capabilities: Capabilities,
): Unsupported[] {
  const { ungated, contested } = capabilities;
  return snapshot.workloads.flatMap((each) => {
    const workload = workloadKey(each);
    const replica = replicasOf(each).find(({ movable }) => movable)?.name ?? '';
    const pod = podsByName(collected).get(podKey({ workload, replica }));
    if (pod === undefined) return [];
    const group = groupFor(pod, each.mode === 'recreate', collected, ungated, contested);
    // Only the snapshot shows that an operator would replace the pod.
    const known = each.restarts ? group : { ...group, operatedPods: undefined };
    const reason = obstacleOf(known, pod, capabilities);
    if (reason !== undefined) return [{ workload, reason, cause: causeOf(known, pod, capabilities) }];
    return group.method === 'evict' && unreachedNodes(snapshot, each).length > 0
      ? [{ workload, reason: `${group.title}: ${UNSTEERED}`, cause: UNSTEERED }]
      : [];
  });
}

/** Why the group's method cannot move this pod. */
export function obstacleOf(group: Group, pod: Pod, capabilities: Capabilities): string | undefined {
  const cause = causeOf(group, pod, capabilities);
  return capabilities.refused?.get(group.controller.uid) ?? (cause && `${group.title}: ${cause}`);
}

function causeOf(group: Group, pod: Pod, { adopt, services = [] }: Capabilities): string | undefined {
  if (group.method === 'adopt') {
    const forbidden = adopt === false ? 'moving it needs the agent policy adopt: true' : undefined;
    return unsupportedCause(group) ?? unservedReason(pod, hashLabelOf(group), services) ?? forbidden;
  }
  // Only an operator knows the pod that it would create, so no permission gives a dry run of that.
  const lacksDryRun = adopt === false && stopsFirst(group.method) && !group.operatedPods;
  return unsupportedCause(group) ?? (lacksDryRun ? NEEDS_DRY_RUN : undefined);
}

/**
 * Like `unsupported`, at planning time. Only the API server's features count, because Restow and its sweeper
 * can still be installed afterwards.
 */
export async function unsupportedIn(
  kube: Kube,
  state: Pick<ClusterState, 'snapshot' | 'collected'>,
): Promise<Unsupported[]> {
  return unsupported(state, await capabilitiesOf(kube));
}

export async function capabilitiesOf(kube: Kube): Promise<Capabilities> {
  const ungated = (await hasPolicies(kube)) ? undefined : 'without admission policies';
  return { ungated, services: await listServices(kube) };
}

/** Why pods have to wait with their restart, by `namespace/name`. The guard lets a workload lack only one replica. */
export function degradedRestarts({
  snapshot,
  collected,
}: Pick<ClusterState, 'snapshot' | 'collected'>): Map<string, string> {
  const unready = collected
    .all('Pod')
    .filter((pod) => isLive(pod) && !isReady(pod) && controllerOf(pod)?.uid);
  const byController = new Map(unready.map((pod) => [controllerOf(pod)?.uid, pod]));
  const reasons = new Map<string, string>();
  for (const workload of snapshot.workloads.filter(({ mode }) => mode === 'recreate'))
    for (const { name } of replicasOf(workload)) {
      const pod = podsByName(collected).get(podKey({ workload: workloadKey(workload), replica: name }));
      const sibling = pod && isReady(pod) && byController.get(controllerOf(pod)?.uid);
      if (sibling) reasons.set(nameOf(pod), `it must restart, and ${nameOf(sibling)} is not Ready`);
    }
  return reasons;
}

/** Pins the replicas for which there is a reason. */
export function pinReplicas(
  snapshot: Snapshot,
  reasonFor: (workload: Workload, replica: Replica) => string | undefined,
): Snapshot {
  const workloads = snapshot.workloads.map((workload) => {
    if (workload.movable === false || !Array.isArray(workload.replicas)) return workload;
    const replicas = workload.replicas.map((replica) => {
      const { name = '', node, movable = true } = replica;
      const reason = movable ? reasonFor(workload, { name, node, movable, variant: replica }) : undefined;
      return reason === undefined
        ? replica
        : { ...replica, movable: false, movableReason: reason.slice(0, 200) };
    });
    return { ...workload, replicas };
  });
  return { ...snapshot, workloads };
}
