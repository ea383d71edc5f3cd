import { type Amounts, larger, NO_AMOUNTS, plus } from '../input/amounts.ts';

/** The parts of a pod's request. */
export interface RequestParts {
  readonly containers: readonly Amounts[];
  readonly initContainers: readonly InitRequest[];
  /** `spec.resources.requests`; undefined when the pod has none of its own. */
  readonly podLevel?: Amounts | undefined;
  readonly overhead?: Amounts | undefined;
}

export interface InitRequest {
  readonly requests: Amounts;
  /** `restartPolicy: Always`: it keeps running beside later containers. */
  readonly isSidecar: boolean;
}

/**
 * A pod's request as the scheduler computes it (component-helpers `resource/helpers.go`, PodRequests). Per
 * resource, it is the larger of the running containers' sum and the peak during initialization. Pod-level requests
 * replace that, and the runtime's overhead is added.
 */
export function effectiveRequests({ containers, initContainers, podLevel, overhead }: RequestParts): Amounts {
  let running = containers.reduce(plus, NO_AMOUNTS);
  let sidecars = NO_AMOUNTS;
  let starting = NO_AMOUNTS;
  for (const { requests, isSidecar } of initContainers) {
    if (isSidecar) {
      running = plus(running, requests);
      sidecars = plus(sidecars, requests);
      starting = larger(starting, sidecars);
    } else starting = larger(starting, plus(requests, sidecars));
  }
  const total = new Map(larger(running, starting));
  for (const [resource, amount] of podLevel ?? [])
    if (isPodLevelResource(resource)) total.set(resource, amount);
  return plus(total, overhead ?? NO_AMOUNTS);
}

function isPodLevelResource(resource: string): boolean {
  return resource === 'cpu' || resource === 'memory' || resource.startsWith('hugepages-');
}

/**
 * The default pod-level requests of a pod with pod-level limits (pkg/apis/core/v1/defaults.go,
 * defaultPodRequests): its own, or else its containers' sum, or else its limits. The containers do not count for
 * huge pages, which cannot be overcommitted.
 * @param asked the containers' sum
 */
export function podLevelRequests(
  requests: Amounts,
  { limits, asked }: { limits: Amounts; asked: Amounts },
): Amounts {
  if (limits.size === 0) return requests;
  const overcommitted = [...asked].filter(([resource]) => resource === 'cpu' || resource === 'memory');
  const own = [...limits].filter(([resource]) => isPodLevelResource(resource));
  return new Map([...own, ...overcommitted, ...requests]);
}

/**
 * The kubelet's view of a container or pod that can be resized in place. It exists only if the status has
 * `resources`.
 */
export interface ResizeState {
  readonly allocated: Amounts;
  readonly actuated: Amounts;
}

/** The requests that count during a resize (determineEffectiveRequests). */
export function resizedRequests(
  wanted: Amounts,
  state: ResizeState | undefined,
  isInfeasible: boolean,
): Amounts {
  if (state === undefined) return wanted;
  const now = larger(state.allocated, state.actuated);
  return isInfeasible ? now : larger(wanted, now);
}
