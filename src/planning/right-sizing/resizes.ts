/** The requests that can be lowered safely. The report then finds out which of them save a node. */
import type { HorizontalPodAutoscaler } from 'kubernetes-types/autoscaling/v2';
import type { Container, PodSpec } from 'kubernetes-types/core/v1';
import { recordAt, recordsIn } from '../../input/record.ts';
import { declaredMemory } from '../../kubernetes/input/declared-memory.ts';
import { effectiveRequests } from '../../kubernetes/objects/effective-requests.ts';
import { maxBigint, minBigint } from '../../model/decimal.ts';
import { formatUnits, parseQuantity, resourceUnits, unitsOf } from '../../model/quantity.ts';
import type { Resize, RightSizing } from '../../model/snapshot/resizes.ts';
import { type Snapshot, type Workload, workloadKey } from '../../model/snapshot.ts';
import { someOf } from '../../model/values/prose.ts';
import { controllerOf, type ObjectIndex } from '../object-index.ts';
import { isSidecar, type Owner, runningContainers, type UsageByOwner } from '../usage/by-owner.ts';
import { highest, peakOf, RESOURCES, type Resource, total, type Usage } from '../usage/readings.ts';
import { MIN_HISTORY_DAYS, type Recommendation, Recommendations } from './recommendations.ts';
import { keepScalePoint, type Requests } from './scale-point.ts';

const OBSTACLES = {
  'short-history': `less than ${MIN_HISTORY_DAYS} days of history`,
  'oom-kill': 'an OOM kill',
  'partial-history': 'a partial answer from the metrics store',
  'no-oom-data': 'no data on OOM kills (memory only)',
  declared: 'a memory setting such as -Xmx that needs the request',
  guaranteed: 'the QoS class Guaranteed, which needs requests equal to limits',
  operated: 'an operator that would undo a patch',
  'pod-level': 'pod-level resources',
  unsettled: 'pods whose requests differ from the template',
  unmatched: 'a target that is no Deployment or StatefulSet of this cluster',
  autoscaler: 'an HPA whose scale point no patch can keep',
} as const;
type Obstacle = keyof typeof OBSTACLES;

const MIB = 1n << 20n;

/** An owner with at least one recommendation. */
interface Candidate {
  readonly owner: Owner;
  readonly workloads: readonly Workload[];
  /** The spec of one of its pods, which includes the changes made by admission. */
  readonly spec: PodSpec;
  readonly recommended: ReadonlyMap<string, Recommendation>;
  /** The highest usage of each container. */
  readonly observed: ReadonlyMap<string | undefined, Usage>;
  readonly autoscalers: readonly HorizontalPodAutoscaler[];
}

/**
 * @param warn gets what the evidence lacks, and data that matches nothing
 * @returns undefined without any recommendation or history
 * @throws ReadError
 */
export function rightSizingOf(
  snapshot: Snapshot,
  index: ObjectIndex,
  usage: UsageByOwner,
  warn: (subject: string, message: string, workloads?: string[]) => void = () => {},
): RightSizing | undefined {
  const recommendations = new Recommendations(index, usage);
  const { unmatched, strays, unitless } = recommendations;
  const list = (names: Iterable<string>): string => someOf([...new Set(names)].sort(), 100);
  if (strays.size > 0)
    warn('unmatched', `Recommendations match nothing in this cluster, and are ignored: ${list(strays)}.`);
  const candidates = candidatesOf(snapshot, index, usage, recommendations);
  if (unitless.size > 0)
    warn(
      'units',
      `Recommendations of less than 1Mi of memory are ignored: ${list(unitless)}. A bare number means bytes; for mebibytes, add Mi.`,
    );
  const starved = candidates.filter(isUnderRequested).map(({ owner }) => `${owner.namespace}/${owner.name}`);
  if (starved.length > 0)
    warn(
      'above-requests',
      `More memory is recommended for ${list(starved)} than is requested, but the plan packs by requests. Raise them first, or supply usage.`,
    );
  if (candidates.length + unmatched.size === 0) return undefined;
  const blocked = new Map<Obstacle, Set<string>>(unmatched.size > 0 ? [['unmatched', unmatched]] : []);
  const unsure: string[] = [];
  const resizes = candidates.flatMap((candidate) => {
    const { namespace, name } = candidate.owner;
    const block = (obstacle: Obstacle): void =>
      void blocked.set(obstacle, (blocked.get(obstacle) ?? new Set<string>()).add(`${namespace}/${name}`));
    const own = RESOURCES.flatMap((resource) => resizeOf(candidate, resource, index, block) ?? []);
    const sources = own.flatMap(({ containers }) =>
      containers.map((each) => candidate.recommended.get(each.name)),
    );
    if (sources.some((each) => !each?.isSpanKnown)) unsure.push(`${namespace}/${name}`);
    return own;
  });
  const unseen = blocked.get('no-oom-data');
  if (unseen)
    warn(
      'oom-kills',
      `No memory is lowered for ${list(unseen)}, because nothing shows whether they were OOM-killed. Run KRR with --use-oomkill-data, or let Prometheus scrape kube-state-metrics.`,
    );
  const doubted = [...new Set(unsure)].sort();
  if (doubted.length > 0) warn('history', unknownHistoryText(doubted, '--prometheus URL'), doubted);
  return {
    resizes,
    peaks: candidates.flatMap((candidate) => {
      const peak = highest([peakOf(usage.ofOwner(candidate.owner)), expectedPeak(candidate)]);
      const amounts = Object.entries(peak).map(([resource, units]) => [
        resource,
        formatUnits(resource, units),
      ]);
      return candidate.workloads.map((each) => ({
        workload: workloadKey(each),
        peak: Object.fromEntries(amounts),
      }));
    }),
    notes: Array.from(
      blocked,
      ([obstacle, names]) => `Left as they are because of ${OBSTACLES[obstacle]}: ${list(names)}.`,
    ).sort(),
  };
}

function candidatesOf(
  snapshot: Snapshot,
  index: ObjectIndex,
  usage: UsageByOwner,
  recommendations: Recommendations,
): Candidate[] {
  const autoscalers = Map.groupBy(index.all('HorizontalPodAutoscaler'), ({ metadata, spec }) =>
    usage.find(spec?.scaleTargetRef?.kind, metadata?.namespace ?? 'default', spec?.scaleTargetRef?.name),
  );
  const podNames = ({ replicas }: Workload): (string | undefined)[] =>
    Array.isArray(replicas) ? replicas.map(({ name }) => name) : [];
  const byOwner = Map.groupBy(snapshot.workloads, (workload) =>
    usage.ownerOf(workload.namespace ?? 'default', podNames(workload)[0]),
  );
  return [...byOwner].flatMap(([owner, workloads]) => {
    const spec = owner?.pods.find(({ metadata }) => metadata?.name === podNames(workloads[0])[0])?.spec;
    if (!owner || !spec) return [];
    const recommended = new Map(
      runningContainers(spec).flatMap(({ name }) => {
        const recommendation = recommendations.of(owner, name);
        return recommendation ? [[name, recommendation] as const] : [];
      }),
    );
    if (recommended.size === 0) return [];
    const readings = Map.groupBy(
      usage.ofOwner(owner).flatMap(({ containers }) => containers),
      ({ name }) => name,
    );
    const observed = new Map(
      Array.from(readings, ([name, some]) => [name, highest(some.map(({ peak }) => peak))]),
    );
    return [{ owner, workloads, spec, recommended, observed, autoscalers: autoscalers.get(owner) ?? [] }];
  });
}

/** Whether a recommender expects over a quarter more memory than a container requests, and no usage or VPA accounts for it. */
function isUnderRequested({ spec, recommended, observed }: Candidate): boolean {
  return runningContainers(spec).some((container) => {
    const { source, requests: { memory = 0n } = {}, imposed } = recommended.get(container.name) ?? {};
    const isCounted = source === 'history' || imposed?.memory !== undefined || observed.size > 0;
    return !isCounted && 4n * memory > 5n * requestOf(container, 'memory');
  });
}

/** A container that should request more must not be squeezed when its neighbours request less. */
function expectedPeak({ spec, recommended }: Candidate): Usage {
  return total(
    runningContainers(spec).map((container) => {
      const { source, requests = {}, peak = {} } = recommended.get(container.name) ?? {};
      const expected: Usage = {};
      for (const resource of source === 'history' ? [] : RESOURCES) {
        const current = requestOf(container, resource);
        const [wanted = current, most = 0n] = [requests[resource], peak[resource]];
        expected[resource] = maxBigint(wanted, minBigint(most, current));
      }
      return expected;
    }),
  );
}

function resizeOf(
  candidate: Candidate,
  resource: Resource,
  index: ObjectIndex,
  block: (obstacle: Obstacle) => void,
): Resize | undefined {
  const { owner, workloads, spec, recommended, autoscalers } = candidate;
  const containers = runningContainers(spec);
  const current = new Map(containers.map((container) => [container.name, requestOf(container, resource)]));
  const before = podRequest(spec, resource, current);
  const wanted = new Map(current);
  // A patch cannot reach a container that admission injects.
  const inTemplate = new Set(runningContainers(owner.object.spec?.template?.spec).map(({ name }) => name));
  for (const container of containers.filter(({ name }) => inTemplate.has(name))) {
    const lower = lowerRequest(candidate, container, resource, index);
    if (lower === undefined) continue;
    const least = resource === 'memory' ? maxBigint(lower, declaredFloor(container)) : lower;
    const { obstacle: ofSource, seesOomKills } = recommended.get(container.name) ?? {};
    const obstacle = ofSource ?? obstacleOf(candidate, resource, before);
    if (obstacle) block(obstacle);
    else if (least >= requestOf(container, resource)) block('declared');
    else if (resource === 'memory' && !seesOomKills) block('no-oom-data');
    else wanted.set(container.name, least);
  }
  if (podRequest(spec, resource, wanted) === before) return undefined;
  const scaled = keepScalePoint(autoscalers, resource, current, wanted);
  if (!scaled) block('autoscaler');
  const { requests = current, autoscaler } = scaled ?? {};
  const after = podRequest(spec, resource, requests);
  if (after === before) return undefined;
  return {
    kind: owner.kind,
    namespace: owner.namespace,
    name: owner.name,
    workloads: workloads.map(workloadKey),
    resource,
    request: formatUnits(resource, after),
    containers: containers.flatMap((container) => {
      const { name } = container;
      const [from, to] = [current, requests].map((each) => quantityText(resource, each.get(name) ?? 0n));
      const source = from === to ? undefined : recommended.get(name)?.source;
      return source ? [{ name, ...positionOf(container, candidate), from, to, source }] : [];
    }),
    ...(autoscaler && { autoscaler }),
  };
}

/** The container's list in the template, and the names before it there. */
function positionOf(
  container: Container,
  { owner, spec }: Candidate,
): { isSidecar?: boolean; after?: string[] } {
  const isSidecar = !spec.containers.includes(container);
  const names = (owner.object.spec?.template?.spec?.[isSidecar ? 'initContainers' : 'containers'] ?? []).map(
    ({ name }) => name,
  );
  const after = names.slice(0, Math.max(0, names.indexOf(container.name)));
  return { ...(isSidecar && { isSidecar }), ...(after.length > 0 && { after }) };
}

/** A process takes more than its heap or cache, so the setting gets KRR's margin. */
function declaredFloor(container: Container): bigint {
  return roundedUp((declaredMemory(container, unitsIn(container.resources?.limits, 'memory')) * 115n) / 100n);
}

function roundedUp(bytes: bigint): bigint {
  return ((bytes + MIB - 1n) / MIB) * MIB;
}

/** The recommended request, if it is below the current one after every floor. */
function lowerRequest(
  { owner, recommended, observed }: Candidate,
  container: Container,
  resource: Resource,
  index: ObjectIndex,
): bigint | undefined {
  const { requests, imposed } = recommended.get(container.name) ?? {};
  const wanted = requests?.[resource];
  if (wanted === undefined) return undefined;
  const used = resource === 'memory' ? (observed.get(container.name)?.memory ?? 0n) : 0n;
  // A request of zero could make the pod BestEffort.
  const least = [
    wanted,
    used,
    imposed?.[resource] ?? 0n,
    1n,
    ...admittedMinimums(owner, container, resource, index),
  ].reduce(maxBigint);
  const rounded = resource === 'memory' ? roundedUp(least) : least;
  return rounded < requestOf(container, resource) ? rounded : undefined;
}

/**
 * The minimum requests that the namespace's LimitRanges admit. To be safe, a minimum for the pod applies to
 * each container.
 */
function admittedMinimums(
  owner: Owner,
  container: Container,
  resource: Resource,
  index: ObjectIndex,
): bigint[] {
  return index
    .all('LimitRange')
    .filter(({ metadata }) => (metadata?.namespace ?? 'default') === owner.namespace)
    .flatMap(({ spec }) => recordsIn(spec?.limits))
    .flatMap((range) => {
      const ratio = parseQuantity(String(recordAt(range, 'maxLimitRequestRatio')[resource]));
      const limit = unitsIn(container.resources?.limits, resource) ?? 0n;
      return [unitsIn(range['min'], resource) ?? 0n, ratio ? (limit * 10n ** 9n + ratio - 1n) / ratio : 0n];
    });
}

/** @param request the pod's current request of the resource */
function obstacleOf(
  { owner, workloads, spec }: Candidate,
  resource: Resource,
  request: bigint,
): Obstacle | undefined {
  if (controllerOf(owner.object)) return 'operated';
  if (Object.keys(recordAt(spec, 'resources')).length > 0) return 'pod-level';
  const isGuaranteed = [...spec.containers, ...(spec.initContainers ?? [])].every((container) =>
    RESOURCES.every((each) => unitsIn(container.resources?.limits, each) === requestOf(container, each)),
  );
  if (isGuaranteed) return 'guaranteed';
  const isSettled = workloads
    .flatMap(({ requests, replicas }) => [
      requests,
      ...(Array.isArray(replicas) ? replicas.map((replica) => replica.requests ?? requests) : []),
    ])
    .every((requests) => resourceUnits(resource, requests[resource] ?? 0) === request);
  return isSettled ? undefined : 'unsettled';
}

/** The pod's request as the scheduler counts it, if its running containers have these requests. */
function podRequest(spec: PodSpec, resource: Resource, requests: Requests): bigint {
  const only = (units = 0n): Map<string, bigint> => new Map([[resource, units]]);
  const amounts = (container: Container): Map<string, bigint> =>
    only(requests.get(container.name) ?? requestOf(container, resource));
  const sum = effectiveRequests({
    containers: spec.containers.map(amounts),
    initContainers: (spec.initContainers ?? []).map((each) => ({
      requests: amounts(each),
      isSidecar: isSidecar(each),
    })),
    overhead: only(unitsIn(spec.overhead, resource)),
  });
  return sum.get(resource) ?? 0n;
}

function requestOf({ resources }: Container, resource: Resource): bigint {
  return unitsIn(resources?.requests, resource) ?? unitsIn(resources?.limits, resource) ?? 0n;
}

function unitsIn(amounts: unknown, resource: Resource): bigint | undefined {
  const nanos = parseQuantity(String(recordAt(amounts)[resource]));
  return nanos === null ? undefined : unitsOf(resource, nanos);
}

function quantityText(resource: Resource, units: bigint): string {
  return resource === 'memory' && units % MIB === 0n ? `${units / MIB}Mi` : formatUnits(resource, units);
}

/** @param setting the reader's name for the address of Prometheus */
export function unknownHistoryText(workloads: readonly string[], setting: string): string {
  return `The length of the history behind the lower requests of ${someOf(workloads, 100)} is unknown, and may be a few hours. Check that it covers ${MIN_HISTORY_DAYS} days, or plan with ${setting}.`;
}
