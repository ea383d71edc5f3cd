import { LIMITS } from '../../model/limits.ts';
import { formatUnits, unitsOf } from '../../model/quantity.ts';
import { preferredHold } from '../../model/scheduling/holds.ts';
import { untolerated, unwelcoming } from '../../model/scheduling/node-selection.ts';
import { MAX_PINS, MAX_SUBJECT_LENGTH, type Pin } from '../../model/snapshot/causes.ts';
import type { Taint, Toleration } from '../../model/snapshot/node-scheduling.ts';
import { byName } from '../../model/snapshot/placement.ts';
import type { Spot } from '../../model/snapshot/spot.ts';
import type { PlacedReplica, Workload } from '../../model/snapshot.ts';
import type { Amounts } from '../input/amounts.ts';
import type { Platforms } from '../nodes/platform.ts';
import { both } from '../objects/node-demands.ts';
import type { Reason } from '../objects/pin-reasons.ts';
import { spreadsAsScheduled } from '../scheduling/counted-nodes.ts';
import { isLost } from '../scheduling/lost-pods.ts';
import { isReplicated, ownerOf, type PlacedPod } from '../scheduling/placed-pod.ts';
import type { PodRules } from '../scheduling/pod-rules.ts';
import { holdsEmptyDirData } from '../volumes/empty-dirs.ts';
import type { Warnings } from '../warnings.ts';
import { Names } from './workload-names.ts';

/** A workload and the pods that are its replicas, in the order of their names. */
export interface PlacedWorkload {
  readonly workload: Workload;
  readonly pods: readonly PlacedPod[];
  /** The pins of each pod. Empty for a movable one. */
  readonly reasons: readonly (readonly Reason[])[];
}

interface Class {
  readonly key: string;
  readonly pods: readonly PlacedPod[];
}

/** The facts about all nodes that workloads need. */
export interface NodesOfCluster {
  /** The taints of all nodes. Tolerations of other taints are dropped. */
  readonly taints: readonly Taint[];
  readonly spotNodes: ReadonlySet<string>;
  readonly platforms: Platforms;
}

/**
 * Makes one workload of an owner's pods with equal requests and constraints, so that its replicas are
 * interchangeable.
 * @param taken reserved names, as `namespace/name`
 */
export function toWorkloads(
  placed: readonly PlacedPod[],
  cluster: NodesOfCluster,
  warnings: Warnings,
  taken: ReadonlySet<string> = new Set(),
): PlacedWorkload[] {
  const owners = Map.groupBy(placed, ownerOf);
  const sorted = [...owners.values()].map((pods) => ({
    hosts: new Set(pods.map(({ node }) => node)),
    classes: classesOf(pods, cluster.taints),
    mayRestart: isReplicated(pods, ({ isEvictable = false }) => isEvictable),
  }));
  const names = new Names(
    sorted.map(({ classes }) => ({ ...classes[0].pods[0], classes: classes.length })),
    taken,
  );
  return sorted
    .flatMap(({ hosts, classes, mayRestart }, i) => {
      const [{ pod }] = classes[0].pods;
      if (classes.filter(({ pods }) => !isLost(pods[0])).length > 1)
        warnings.add('split-workload', `${pod.namespace}/${names.of(i, 0)}`);
      return classes.map(({ pods }, k) => {
        const all = placedWorkload(pods, names.of(i, k), hosts, cluster);
        // An owner's pods may form several workloads, which must not restart together.
        if (mayRestart && all.workload.mode === 'recreate' && all.workload.movable !== false)
          all.workload.restartGroup = names.of(i, 0);
        if (all.workload.movable !== false && pods.some(({ waived }) => waived))
          all.workload.restarts = 'evictable';
        if (losesEmptyDirs(all)) warnings.add('empty-dir', keyOf(all));
        return all;
      });
    })
    .sort((a, b) => byName(keyOf(a), keyOf(b)));
}

export function keyOf({ workload }: PlacedWorkload): string {
  return `${workload.namespace}/${workload.name}`;
}

/** The largest class comes first, and lost pods last. Ties are broken by constraints, which moves do not change. */
function classesOf(pods: readonly PlacedPod[], taints: readonly Taint[]): Class[] {
  const isScheduled = pods.some((placed) => placed.reasons.length === 0 || isRescheduled(placed));
  // A waived pin binds its whole workload to `restarts: evictable`, so such pods form a class apart from free ones.
  const hasFree = pods.some(({ reasons, waived }) => reasons.length === 0 && !waived);
  const classes = Map.groupBy(
    pods,
    (placed) => `${classKey(placed, isScheduled, taints)}${hasFree && placed.waived ? ' waived' : ''}`,
  );
  return [...classes]
    .map(([key, members]) => ({ key, pods: members.toSorted((a, b) => byName(a.pod.name, b.pod.name)) }))
    .sort(
      (a, b) =>
        Number(isLost(a.pods[0])) - Number(isLost(b.pods[0])) ||
        b.pods.length - a.pods.length ||
        byName(a.key, b.key),
    );
}

/** Whether a controller replaces the pod, and leaves the choice of its node to a scheduler. */
function isRescheduled({ pod, owner, reasons }: PlacedPod): boolean {
  return pod.controllers.length > 0 && !owner.isDaemon && !reasons.some(({ code }) => code === 'node-name');
}

/** Node constraints matter only if a new pod of the owner may be scheduled. Those of daemon pods all differ. */
function classKey(
  { pod, requests, own, demands, rules }: PlacedPod,
  isScheduled: boolean,
  taints: readonly Taint[],
): string {
  const sorted = (map: ReadonlyMap<string, unknown>) => [...map].sort((a, b) => byName(a[0], b[0]));
  return JSON.stringify([
    sorted(requests).map(([resource, amount]) => [resource, String(amount)]),
    pod.hostPorts,
    pod.priority,
    rules,
    // The pod's own constraints decide which nodes a spread constraint counts.
    isScheduled && rules.spread.length > 0 && (own.terms ?? null),
    isScheduled && [sorted(demands.nodeSelector), demands.terms ?? null],
    usefulTolerations(demands.tolerations, taints),
  ]);
}

function usefulTolerations(tolerations: PlacedPod['demands']['tolerations'], taints: readonly Taint[]) {
  return tolerations
    .filter((toleration) => taints.some((taint) => isTolerated(taint, toleration)))
    .toSorted((a, b) => byName(JSON.stringify(a), JSON.stringify(b)));
}

function isTolerated(taint: Taint, toleration: Toleration): boolean {
  if (taint.effect === 'PreferNoSchedule') return unwelcoming([taint], [toleration]) === 0;
  return untolerated([taint], [toleration]) === undefined;
}

function placedWorkload(
  pods: readonly PlacedPod[],
  name: string,
  hosts: ReadonlySet<string>,
  { taints, spotNodes, platforms }: NodesOfCluster,
): PlacedWorkload {
  const spot = spotOf(pods, spotNodes);
  const [{ pod, requests, limits, own, demands, rules, preferences }] = pods;
  const required = both(
    platforms.demands(demands, hosts),
    platforms.gpuModels.termsFor(requests, own, hosts),
  );
  const terms = both(required, preferredHold(pod.preferences.nodes));
  const isTooMuch = (terms?.length ?? 0) > LIMITS.selectorTerms;
  const spread = spreadsAsScheduled(rules.spread, own, terms, platforms.nodes);
  const constraints = [...(spread ?? []), ...preferences.spread];
  const forAll: Reason[] = [
    ...(isTooMuch ? [{ code: 'too-many-terms' } as const] : []),
    ...(spread === undefined ? [{ code: 'topology-spread' } as const] : []),
  ];
  const reasons = pods.map((placed): readonly Reason[] => [...placed.reasons, ...forAll]);
  const movable = reasons.filter((list) => list.length === 0).length;
  // The reserve needs the node constraints of a pinned workload too.
  const isScheduled = movable > 0 || (!isTooMuch && pods.every(isRescheduled));
  const texts = reasons.map(movableReasonOf);
  const common = movable === 0 ? texts[0] : undefined;
  const arriving = toRequests(requests);
  const tolerations = usefulTolerations(demands.tolerations, taints);
  const workload: Workload = {
    namespace: pod.namespace,
    name,
    requests: arriving,
    ...(limits.size > 0 && { limits: toRequests(limits) }),
    replicas: pods.map((placed, i) => ({
      node: placed.node,
      name: placed.pod.name,
      ...ownRequests(placed, arriving),
      ...(placed.device !== undefined && { device: placed.device }),
      ...(placed.volumes.length > 0 && { volumes: [...placed.volumes] }),
      ...(movable > 0 && reasons[i].length > 0 && { movable: false }),
      ...(texts[i] !== '' && texts[i] !== common && { movableReason: texts[i], pins: pinsFor(reasons[i]) }),
    })),
    ...modeOf(pods),
    ...(common !== undefined && pinned(reasons[0], isScheduled)),
    ...(pod.priority !== 0 && { priority: pod.priority }),
    ...(isScheduled &&
      demands.nodeSelector.size > 0 && { nodeSelector: Object.fromEntries(demands.nodeSelector) }),
    ...(Object.keys(rules.labels).length > 0 && { labels: rules.labels }),
    ...affinityOf(
      { ...rules, preferred: preferences },
      { terms: isScheduled ? terms : undefined, preferred: movable > 0 ? pod.preferences.nodes : [] },
    ),
    ...(constraints.length > 0 && { topologySpreadConstraints: constraints }),
    // Pinned pods keep their tolerations too, or `repair` would see them as misplaced.
    ...(tolerations.length > 0 && { tolerations }),
    ...(spot && { spot }),
    ...(pod.hostPorts.length > 0 && { hostPorts: [...pod.hostPorts] }),
  };
  return { workload, pods, reasons };
}

function pinned(reasons: readonly Reason[], rescheduled: boolean): Partial<Workload> {
  return {
    movable: false,
    movableReason: movableReasonOf(reasons),
    pins: pinsFor(reasons),
    ...(rescheduled && { rescheduled }),
  };
}

function modeOf(pods: readonly PlacedPod[]): Pick<Workload, 'mode' | 'rolloutPods'> {
  if (!isRecreated(pods)) return rolloutOf(pods);
  return { mode: 'recreate', ...(pods[0].owner.surgesItself && { rolloutPods: 1, ...rolloutOf(pods) }) };
}

function rolloutOf(pods: readonly PlacedPod[]): Pick<Workload, 'rolloutPods'> {
  const [{ owner }] = pods;
  // The place of an old pod is too small for a larger replacement.
  const grows = pods.some(({ requests, running }) =>
    [...requests].some(([resource, amount]) => amount > (running.get(resource) ?? 0n)),
  );
  const count =
    owner.rolloutRoom === undefined ? 1 : Math.ceil((Math.min(owner.rolloutRoom, 100) * pods.length) / 100);
  const rolloutPods = Math.max(count, Number(grows));
  return rolloutPods === 1 ? {} : { rolloutPods };
}

/** Whether an original must stop before its replacement starts. */
function isRecreated(pods: readonly PlacedPod[]): boolean {
  return pods.some(({ owner, volumes }) => owner.isRecreated || volumes.length > 0);
}

function toRequests(requests: Amounts): Workload['requests'] {
  return Object.fromEntries(
    [...requests]
      .filter(([, amount]) => amount > 0n)
      .sort((a, b) => byName(a[0], b[0]))
      .map(([resource, amount]) => [resource, formatUnits(resource, unitsOf(resource, amount))]),
  );
}

/** The requests of a pod that came from an older template, or was resized. */
function ownRequests(
  { running }: PlacedPod,
  arriving: Workload['requests'],
): Pick<PlacedReplica, 'requests'> {
  const requests = toRequests(running);
  return JSON.stringify(requests) === JSON.stringify(arriving) ? {} : { requests };
}

function pinsFor(reasons: readonly Reason[]): Pin[] {
  const distinct = new Map(reasons.map((reason) => [`${reason.code} ${reason.object ?? ''}`, reason]));
  return [...distinct]
    .sort(([a], [b]) => byName(a, b))
    .slice(0, MAX_PINS)
    .map(([, { code, object }]) => ({
      code,
      ...(object && { subject: object.slice(0, MAX_SUBJECT_LENGTH) }),
    }));
}

const LONGEST_REASON = 200;

/** The `movableReason` text: each reason's code and the object that causes it. */
function movableReasonOf(reasons: readonly Reason[]): string {
  const all = reasons.map(({ code, object }) => (object === undefined ? code : `${code} ${object}`));
  const text = [...new Set(all)].sort(byName).join(', ');
  return text.length > LONGEST_REASON ? `${text.slice(0, LONGEST_REASON - 1)}…` : text;
}

/** If no term can match, writes one that never does, because an empty list of terms is invalid. */
function affinityOf(
  { near, apart, preferred }: PodRules & { preferred: PlacedPod['preferences'] },
  nodes: { terms: PlacedPod['demands']['terms']; preferred: PlacedPod['pod']['preferences']['nodes'] },
): Pick<Workload, 'affinity'> {
  const terms = nodes.terms?.length === 0 ? [{}] : nodes.terms;
  const affinity = {
    ...kindOf('nodeAffinity', terms && { nodeSelectorTerms: [...terms] }, nodes.preferred),
    ...kindOf('podAffinity', near.length > 0 ? [...near] : undefined, preferred.near),
    ...kindOf('podAntiAffinity', apart.length > 0 ? [...apart] : undefined, preferred.apart),
  };
  return Object.keys(affinity).length > 0 ? { affinity } : {};
}

function kindOf(
  kind: keyof NonNullable<Workload['affinity']>,
  required: unknown,
  preferred: readonly unknown[],
) {
  if (required === undefined && preferred.length === 0) return {};
  const all = {
    ...(required !== undefined && { requiredDuringSchedulingIgnoredDuringExecution: required }),
    ...(preferred.length > 0 && { preferredDuringSchedulingIgnoredDuringExecution: [...preferred] }),
  };
  return { [kind]: all };
}

export function losesEmptyDirs({ pods, reasons }: PlacedWorkload): boolean {
  return pods.some(
    ({ pod, owner, waived }, i) => holdsEmptyDirData(pod, owner) && !waived && reasons[i].length === 0,
  );
}

/**
 * The workload's `spot` field. It follows the annotation `restow.dev/spot` of all pods or of their owner. By
 * default, only as many replicas may run on spot nodes as do now, so that no workload is moved to spot unasked.
 */
export function spotOf(pods: readonly PlacedPod[], spotNodes: ReadonlySet<string>): Spot | undefined {
  const said = new Set(pods.map(({ pod, owner }) => pod.mayUseSpot ?? owner.mayUseSpot));
  if (said.has(false)) return undefined;
  if (said.has(true) && said.size === 1) return {};
  const now = pods.filter(({ node }) => spotNodes.has(node)).length;
  if (now === 0) return undefined;
  return now === pods.length ? {} : { maxShare: now };
}
