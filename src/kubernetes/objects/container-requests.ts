import type {
  Container,
  ContainerStatus,
  Pod,
  PodSpec,
  ResourceRequirements,
} from 'kubernetes-types/core/v1';
import { recordAt, recordsIn } from '../../input/record.ts';
import { type Amounts, NO_AMOUNTS, plus, readAmounts } from '../input/amounts.ts';
import type { SincePodSpec } from '../input/known-fields.ts';
import type { Unvalidated } from '../input/unvalidated.ts';
import {
  effectiveRequests,
  podLevelRequests,
  type ResizeState,
  resizedRequests,
} from './effective-requests.ts';

/** A container's requests after the API server's defaulting: a limit without a request is also the request. */
export function requestsOf(
  resources: Unvalidated<ResourceRequirements>,
  defaults: Amounts = NO_AMOUNTS,
): Amounts {
  const requests = readAmounts(resources.at('requests'));
  const limits = readAmounts(resources.at('limits'));
  for (const resource of ['pods', 'count/pods'])
    if (requests.has(resource)) resources.fault('format', `"${resource}" is not a valid container resource`);
  return new Map([...defaults, ...limits, ...requests]);
}

/** The extended resources that the pod gets from a DRA driver. Its node does not list them. */
export function claimedResources(pod: Unvalidated<Pod>): unknown[] {
  const { requestMappings } = recordAt(pod.raw, 'status', 'extendedResourceClaimStatus');
  return recordsIn(requestMappings).map(({ resourceName }) => resourceName);
}

export function withoutClaimed(requests: Amounts, pod: Unvalidated<Pod>): Amounts {
  const claimed = claimedResources(pod);
  return claimed.length > 0 ? new Map([...requests].filter(([name]) => !claimed.includes(name))) : requests;
}

/** Requests of the pod as it runs, a resize that may be under way included. */
export function runningRequests(pod: Unvalidated<Pod>): Amounts {
  const status = pod.at('status') as Unvalidated<NonNullable<Pod['status']> & StatusResources>;
  const states = new Map<string, ResizeState>();
  for (const each of [...status.at('containerStatuses').list(), ...status.at('initContainerStatuses').list()])
    readState(each, states);
  const isInfeasible =
    status.at('resize').text() === 'Infeasible' ||
    status
      .at('conditions')
      .list()
      .some(
        (condition) =>
          condition.at('type').text() === 'PodResizePending' &&
          condition.at('reason').text() === 'Infeasible',
      );
  const all = total(pod.at('spec'), NO_AMOUNTS, {
    container: (name, requests) => resizedRequests(requests, states.get(name), isInfeasible),
    pod: (requests) => resizedRequests(requests, stateOf(status), isInfeasible),
  });
  return withoutClaimed(all, pod);
}

function readState(status: Unvalidated<ContainerStatus>, states: Map<string, ResizeState>): void {
  const name = status.at('name').text();
  const state = stateOf(status);
  if (name !== undefined && state !== undefined) states.set(name, state);
}

/** The resize state of a container, or of a pod with pod-level requests. */
function stateOf(status: Unvalidated<StatusResources>): ResizeState | undefined {
  const resources = status.at('resources');
  if (!resources.isGiven) return undefined;
  const allocated = readAmounts(status.at('allocatedResources'));
  return { allocated, actuated: readAmounts(resources.at('requests')) };
}

/**
 * Requests of a pod that is made from a template now.
 * @param defaults of the namespace's LimitRanges, for each container
 */
export function templateRequests(spec: Unvalidated<PodSpec>, defaults: Amounts): Amounts {
  return total(spec, defaults, { container: (_, requests) => requests, pod: (requests) => requests });
}

/**
 * Limits of a pod, as quotas sum them up (component-helpers, PodLimits).
 * @param defaults of the namespace's LimitRanges, for each container
 */
export function limitsOf(spec: Unvalidated<PodSpec & SincePodSpec>, defaults: Amounts): Amounts {
  const own = (container: Unvalidated<Container>) =>
    new Map([...defaults, ...readAmounts(container.at('resources').at('limits'))]);
  const limits = effectiveRequests({
    containers: spec.at('containers').list().map(own),
    initContainers: spec
      .at('initContainers')
      .list()
      .map((container) => ({
        requests: own(container),
        isSidecar: container.at('restartPolicy').text() === 'Always',
      })),
    podLevel: readAmounts(spec.at('resources').at('limits')),
  });
  const overhead = [...readAmounts(spec.at('overhead'))].filter(([resource]) => limits.has(resource));
  return plus(limits, new Map(overhead));
}

interface StatusResources {
  allocatedResources?: Record<string, string>;
  resources?: ResourceRequirements;
}

/** Adjusts requests for a resize in progress. */
interface Resized {
  container(name: string, wanted: Amounts): Amounts;
  pod(wanted: Amounts): Amounts;
}

function total(spec: Unvalidated<PodSpec & SincePodSpec>, defaults: Amounts, resized: Resized): Amounts {
  const containers = spec
    .needed('containers')
    .list()
    .map((container) => ownRequests(container, defaults));
  const initContainers = spec
    .at('initContainers')
    .list()
    .map((container) => ({
      ...ownRequests(container, defaults),
      isSidecar: container.at('restartPolicy').text() === 'Always',
    }));
  const wanted = podLevelRequests(readAmounts(spec.at('resources').at('requests')), {
    limits: readAmounts(spec.at('resources').at('limits')),
    asked: effectiveRequests({ containers: containers.map(({ requests }) => requests), initContainers }),
  });
  const now = resized.pod(wanted);
  return effectiveRequests({
    containers: containers.map(({ name, requests }) => resized.container(name, requests)),
    initContainers: initContainers.map(({ name, requests, isSidecar }) => ({
      requests: isSidecar ? resized.container(name, requests) : requests,
      isSidecar,
    })),
    podLevel: new Map([...wanted.keys()].map((resource) => [resource, now.get(resource) ?? 0n])),
    overhead: readAmounts(spec.at('overhead')),
  });
}

function ownRequests(container: Unvalidated<Container>, defaults: Amounts) {
  const name = container.at('name').text() ?? '';
  return { name, requests: requestsOf(container.at('resources'), defaults) };
}
