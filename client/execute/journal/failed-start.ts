/**
 * A new pod may fail because of its node or its registry. A restart would find that out with its pod already gone, so
 * after a failed start, restarts wait for evidence that pods start on their targets.
 */
import type { Container, Pod } from 'kubernetes-types/core/v1';
import { podKey } from '../../../src/later-checks/pod-key.ts';
import type { Move } from '../../../src/model/plan.ts';
import { ownerKey } from '../../../src/model/replicas/owners.ts';
import { workloadKey } from '../../../src/model/snapshot.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { containersOf } from '../objects/copy.ts';
import { controllerOf, isReady, nameOf, statusesOf } from '../objects/pods.ts';
import type { FailedStart } from './records.ts';

const PULL_FAILURES = ['ErrImagePull', 'ImagePullBackOff', 'RegistryUnavailable'];
const DOCKER_HUB = /^((index|registry-1)\.)?docker\.io$/;

/** As container runtimes read an image's name: its first part is a host if it has a dot or a port, or is localhost. */
export function registryOf({ image = '' }: Pick<Container, 'image'>): string {
  const [, host] = /^([^/]*[.:][^/]*|localhost)\//.exec(image) ?? [];
  return host === undefined || DOCKER_HUB.test(host) ? 'docker.io' : host;
}

/** The registry from which the pod cannot pull an image, if there is one. */
export function failedRegistry(pod: Pod): string | undefined {
  const failed = statusesOf(pod).find(({ state }) => PULL_FAILURES.includes(state?.waiting?.reason ?? ''));
  return failed && registryOf(containersOf(pod).find(({ name }) => name === failed.name) ?? failed);
}

/** How much a pod's start depends on a registry. */
const NEED = { none: 0, unlessCached: 1, always: 2 };

/** An unknown pod is taken to use the registry. */
function needOf(pod: Pod | undefined, registry: string | undefined): number {
  if (pod === undefined) return registry === undefined ? NEED.none : NEED.unlessCached;
  const pulls = containersOf(pod).filter(
    (each) => registryOf(each) === registry && each.imagePullPolicy !== 'Never',
  );
  if (pulls.length === 0) return NEED.none;
  return pulls.some(({ imagePullPolicy }) => imagePullPolicy === 'Always') ? NEED.always : NEED.unlessCached;
}

export function usesRegistry(pod: Pod | undefined, registry: string | undefined): boolean {
  return needOf(pod, registry) > NEED.none;
}

/** The registries from which two workloads have failed to pull. Pods that start from cached images can hide that outage. */
export function downRegistries(failures: readonly FailedStart[]): string[] {
  return [...Map.groupBy(failures, ({ registry }) => registry)].flatMap(([registry, { length }]) =>
    registry !== undefined && length > 1 ? registry : [],
  );
}

/** A pod that is to restart. */
export interface Restart {
  readonly workload: string;
  readonly pod: Pod | undefined;
}

export interface OpenFailure extends FailedStart {
  /** Whether its workload is gone, so that it holds only the pods of its registry. */
  readonly isOrphaned?: boolean;
}

/** A failure ends with its workload. A failed pull remains, because the registry may still be down. */
export function openFailures(
  failures: readonly FailedStart[] | undefined,
  { snapshot, collected }: ClusterState,
): OpenFailure[] {
  return (failures ?? []).flatMap((failure) => {
    // A snapshot lacks a workload while it has no pod.
    const exists =
      snapshot.workloads.some((each) => ownerKey(workloadKey(each)) === failure.workload) ||
      [...collected.all('StatefulSet'), ...collected.all('ReplicaSet')].some(
        ({ metadata }) => metadata?.uid === failure.controller,
      );
    if (exists) return failure;
    return failure.registry === undefined ? [] : { ...failure, isOrphaned: true };
  });
}

function concerns({ isOrphaned, registry }: OpenFailure, { pod }: Restart): boolean {
  return !isOrphaned || usesRegistry(pod, registry);
}

/** Whether the start of such a pod on the node would show that the restart will not meet the failure's cause there. */
export function mayProve(
  pod: Pod,
  node: string | undefined,
  failure: FailedStart,
  restart?: Restart,
): boolean {
  const { registry, controller, from, workload } = failure;
  const owner = controllerOf(pod)?.uid;
  const hasFailed = restart !== undefined && ownerKey(restart.workload) === workload;
  return (
    // Such a pod starts even on a node that has no free address.
    !pod.spec?.hostNetwork &&
    // A pod that was sent back finds its image and its volume on its old node.
    !(owner === controller && node === from) &&
    // Other workloads say nothing of the failed one's tag or volume.
    (!hasFailed || owner === controllerOf(restart.pod ?? {})?.uid) &&
    needOf(pod, registry) >= needOf(restart?.pod, registry)
  );
}

/** Tests failures against the pods that have started since. */
export class Evidence {
  readonly #byName: ReadonlyMap<string, Pod>;
  readonly #readyByNode: ReadonlyMap<string | undefined, Pod[]>;

  constructor(pods: readonly Pod[]) {
    this.#byName = new Map(pods.map((pod) => [nameOf(pod), pod]));
    this.#readyByNode = Map.groupBy(pods.filter(isReady), ({ spec }) => spec?.nodeName);
  }

  restartOf(move: Pick<Move, 'workload' | 'replica'>): Restart {
    return { workload: move.workload, pod: this.#byName.get(podKey(move)) };
  }

  /** Whether the failure lets a pod restart on the node. @param restart by default, a pod that uses its registry */
  allows(failure: OpenFailure, node: string, restart?: Restart): boolean {
    if (restart && !concerns(failure, restart)) return true;
    return (this.#readyByNode.get(node) ?? []).some(
      (pod) =>
        Date.parse(pod.metadata?.creationTimestamp ?? '') >= failure.at &&
        mayProve(pod, node, failure, restart),
    );
  }

  /** Whether a planned copy, once it has started, would let the pod of a move restart. */
  wouldProve(copy: Move, failure: FailedStart, move: Move): boolean {
    return (
      copy.to === move.to &&
      mayProve(this.#byName.get(podKey(copy)) ?? {}, copy.to, failure, this.restartOf(move))
    );
  }
}

/** Returns a function that names the failed start for which a move has to wait, if there is one. */
export function restartHold(
  { failedStarts = [], isBack }: { failedStarts?: readonly OpenFailure[] | undefined; isBack?: boolean },
  pods: readonly Pod[],
): (move: Move) => FailedStart | undefined {
  const evidence = new Evidence(failedStarts.length > 0 ? pods : []);
  return (move) => {
    if (move.mode !== 'recreate') return undefined;
    const restart = evidence.restartOf(move);
    // A rollback returns a pod to a node on which it ran, and which therefore has its image.
    const mayRecur = ({ registry, node }: FailedStart): boolean =>
      !isBack || node === move.to || needOf(restart.pod, registry) === NEED.always;
    return failedStarts.find((each) => mayRecur(each) && !evidence.allows(each, move.to, restart));
  };
}

/** Completes "restarts wait". */
export function restartWaitText({ registry, workload, why }: FailedStart): string {
  const ofRegistry = registry ? `from ${registry} if they use it, and ` : '';
  return `until a new pod is Ready on their target (${ofRegistry}for ${workload} one of its own), or until kubectl restow resume, after this failed start: ${why}`;
}
