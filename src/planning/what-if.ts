/** Turns manifests into pending pods, so that `makeRoom` answers whether a deployment fits and what it costs. */

import { ReadError } from '../input/read-error.ts';
import { type JsonRecord, recordAt, recordsIn } from '../input/record.ts';
import { amountsOf } from '../kubernetes/admission/new-pods.ts';
import { MANIFEST_OWNER } from '../kubernetes/objects/pod.ts';
import type { ClusterSnapshot } from '../kubernetes/to-snapshot.ts';
import { LIMITS } from '../model/limits.ts';
import { judged, refusing } from '../model/problem/repair.ts';
import { formatUnits, unitsOf } from '../model/quantity.ts';
import { ownerOfPart } from '../model/replicas/owners.ts';
import type { HoldFacts, WhatIfFacts } from '../model/snapshot/cluster-facts.ts';
import { withFacts } from '../model/snapshot/with-facts.ts';
import { type Snapshot, type Workload, workloadKey } from '../model/snapshot.ts';
import { counted } from '../model/values/counted.ts';
import { boundedWarnings } from './bounded-warnings.ts';
import { templateOf } from './holds/facts.ts';
import { Admission, devicesOf } from './what-if/admission.ts';
import { type Change, changesOf, isBound } from './what-if/changes.ts';
import {
  claimsOf,
  type SharedClaim,
  sharedClaims,
  tiedTogether,
  volumesOf,
  withoutClaims,
} from './what-if/claims.ts';
import { keyOf, type Manifests, metadataOf, namespaceOf, Objects } from './what-if/manifests.ts';
import { mayStartPods } from './what-if/operators.ts';
import { type Addition, admissionRefusals, type Refusal } from './what-if/quotas.ts';
import { playRollouts, type Stall } from './what-if/rollouts.ts';

/** The code of the warnings that mark a snapshot as hypothetical. */
export const WHAT_IF = 'what-if';
/** The subject of the notes that say what a manifest changes. All others name a problem. */
export const CHANGE = 'change';

const MAX_PODS = 20_000;
/** DaemonSet pods have no other node to go to, so they get room first. */
const DAEMON_PRIORITY = 2_000_001_000;

/** Converts a List of objects. @param isDraft whether the snapshot needs no offers @returns undefined if the objects are faulty */
type Convert = (list: unknown, isDraft: boolean) => ClusterSnapshot | undefined;

/** A change with the pods that it adds. */
interface Planned {
  readonly change: Change;
  /** Names their workload, as `namespace/name`. */
  readonly owner: string;
  /** A pod like those that it adds, even if it adds none. */
  readonly sample: JsonRecord;
  readonly added: readonly JsonRecord[];
  /** The pods that keep running until new ones have started. */
  readonly old: readonly JsonRecord[];
  readonly shared: readonly SharedClaim[];
}

const isDaemon = ({ manifest }: Change): boolean => manifest['kind'] === 'DaemonSet';
/** Whether its later rollouts need no room for further pods. */
const stopsFirst = ({ manifest }: Change): boolean =>
  !['Deployment', 'Rollout'].includes(String(manifest['kind'])) ||
  recordAt(manifest, 'spec', 'strategy')['type'] === 'Recreate';
const nameOf = (pod: JsonRecord): string => `${namespaceOf(pod)}/${metadataOf(pod)['name']}`;

/** A cluster with a deployment added. */
export class WhatIf {
  readonly #list: unknown;
  readonly #objects: Objects;
  readonly #admission: Admission;
  readonly #planned: Planned[] = [];
  /** The keys of the manifests that may start pods which are not counted. */
  readonly #uncounted: string[] = [];

  /** @throws ReadError */
  constructor(list: unknown, manifests: Manifests) {
    this.#list = list;
    this.#objects = new Objects(list, manifests);
    this.#admission = new Admission(this.#objects);
    const changes = this.#objects.manifests.flatMap((manifest) => {
      const known = changesOf(manifest, this.#objects);
      if (!known && mayStartPods(manifest)) this.#uncounted.push(keyOf(manifest));
      return known ?? [];
    });
    if (this.#uncounted.length > 0 && !manifests.acceptUncounted)
      throw new ReadError(
        `cannot tell whether ${this.#uncounted.slice(0, 10).join(', ')} fits: an operator may start pods for it that Restow cannot count. To ask about the rest, pass --accept-uncounted (acceptUncounted)`,
      );
    if (changes.reduce((sum, { replicas, kept }) => sum + replicas - kept, 0) > MAX_PODS)
      throw new ReadError(`the manifests add more than ${MAX_PODS} pods`);
    for (const change of changes) this.#planned.push(this.#plan(change, changes));
  }

  /**
   * The cluster at the moment of the largest shortage: the end of all rollouts, unless one stalls before that.
   * @throws ReadError if a pod could not be converted
   */
  cluster(convert: Convert): ClusterSnapshot | undefined {
    const planned = this.#planned;
    const isRolling = planned.some(({ old }) => old.length > 0);
    const everything = planned.map(({ old, added }) => ({ old: old.map(nameOf), pods: added.length }));
    const draft = this.#converted(convert, everything, isRolling);
    if (!draft) return undefined;
    const pending = this.#pendingIn(draft.snapshot);
    const rollouts = planned.map(({ change }, i) => ({
      ...change,
      workloads: pending[i].map(workloadKey),
      old: everything[i].old,
    }));
    const { mayFail, stalls } = playRollouts(draft.snapshot, rollouts);
    const cluster = isRolling ? this.#converted(convert, stalls, false) : draft;
    if (!cluster) return undefined;
    const additions = planned.map(
      ({ change, sample }, i): Addition => ({ change, pod: sample, count: podsIn(pending[i]) }),
    );
    const refusals = [
      ...admissionRefusals(additions, this.#objects),
      ...planned.flatMap((one) => this.#obstacles(one)),
    ];
    const ofChanges = planned.map((one, i) => this.#notes(one, stalls[i], cluster.snapshot));
    const summaries = new Set(ofChanges.map(([summary]) => summary));
    const notes = [
      ...refusals.map(({ change, message }) => `${change.key}: ${message}.`),
      ...this.#uncounted.map((key) => `${key} is not counted, nor any pod that an operator starts for it.`),
      ...ofChanges.flat(),
      ...this.#objects.manifests.flatMap((one) =>
        one['kind'] === 'CronJob' ? `${keyOf(one)} is not counted.` : [],
      ),
    ];
    const whatIf: WhatIfFacts = {
      workloads: additions.map((one) => rowOf(one, refusals)),
      dependsOnOrder: mayFail || refusals.some(({ pods }) => pods === 0),
      uncounted: this.#uncounted,
    };
    const { warnings = [], alternatives = { offers: [] } } = cluster.snapshot;
    const own = (notes.length > 0 ? notes : ['The manifests have no workloads.']).map((message, i) => ({
      code: WHAT_IF,
      subject: summaries.has(message) ? CHANGE : `manifest ${i + 1}`,
      message,
    }));
    const snapshot = {
      ...cluster.snapshot,
      warnings: boundedWarnings([...own, ...warnings]),
      alternatives: { ...alternatives, whatIf, ...this.#holding(cluster.snapshot, stalls) },
    };
    const refusesPods = whatIf.workloads.some(({ refused }) => refused > 0);
    return { ...cluster, snapshot: withFacts(snapshot, { whatIf: true, refusesPods }) };
  }

  /** With `holdLocations`: adds the templates of the Deployments whose pods are all new. */
  #holding(snapshot: Snapshot, stalls: readonly (Stall | undefined)[]): { holding?: HoldFacts } {
    const { holding } = snapshot.alternatives ?? {};
    if (!holding) return {};
    const added = this.#pendingIn(snapshot).flatMap(([workload, other], i) => {
      const { manifest, kept } = this.#planned[i].change;
      const isWhole = workload && !other && kept === 0 && !stalls[i];
      return isWhole && manifest['kind'] === 'Deployment' ? templateOf(manifest, workload) : [];
    });
    return { holding: { ...holding, templates: [...holding.templates, ...added] } };
  }

  #plan(change: Change, all: readonly Change[]): Planned {
    const { manifest, template, replicas, kept, pods, maxUnavailable } = change;
    const namespace = namespaceOf(manifest);
    let name = String(metadataOf(manifest)['name']);
    while (this.#planned.some(({ owner }) => owner === `${namespace}/${name}`))
      name += `-${String(manifest['kind']).toLowerCase()}`;
    const shared = replicas > kept ? sharedClaims(change, all, this.#objects) : [];
    const spec = this.#admission.specOf(change);
    const tied = tiedTogether(shared, spec);
    // Spread constraints with `matchLabelKeys` tell revisions apart by this label.
    const hash = kept > 0 ? recordAt(pods[0], 'metadata', 'labels')['pod-template-hash'] : 'added';
    const labels = {
      ...recordAt(template, 'metadata', 'labels'),
      ...tied.labels,
      ...(manifest['kind'] === 'Deployment' && hash !== undefined && { 'pod-template-hash': hash }),
    };
    const podOf = (ordinal: number): JsonRecord => ({
      ...{ apiVersion: 'v1', kind: 'Pod', status: { phase: 'Pending' } },
      metadata: {
        ...{
          name: `${name.slice(0, 200)}-added-${ordinal}`,
          namespace,
          labels,
          annotations: metadataOf(template)['annotations'],
        },
        ownerReferences: [{ apiVersion: 'restow.dev/v1', kind: MANIFEST_OWNER, name, controller: true }],
      },
      spec: { ...spec, affinity: tied.affinity, volumes: volumesOf(change, ordinal, this.#objects) },
    });
    const added = Array.from({ length: replicas - kept }, (_, i) => podOf(kept + i));
    // A rollout stops the pods that are not Ready first.
    const isUnready = (pod: JsonRecord): boolean =>
      recordsIn(recordAt(pod, 'status')['conditions']).some(
        ({ type, status }) => type === 'Ready' && status === 'False',
      );
    const old = maxUnavailable < replicas ? pods.filter((pod) => isBound(pod) && !isUnready(pod)) : [];
    return { change, owner: `${namespace}/${name}`, sample: podOf(0), added, old, shared };
  }

  /** @param stalls by change, how far its rollout has got. Without one, it is complete. */
  #converted(
    convert: Convert,
    stalls: readonly (Stall | undefined)[],
    isDraft: boolean,
  ): ClusterSnapshot | undefined {
    const replaced = this.#planned.map(({ change }) => change).filter(({ kept }) => kept === 0);
    const [keys, pods] = [
      new Set(replaced.map(({ key }) => key)),
      new Set(replaced.flatMap((change) => change.pods)),
    ];
    const running = new Set(stalls.flatMap((stall) => stall?.old ?? []));
    const stalled = new Set(
      this.#planned.flatMap(({ change }, i) => (stalls[i]?.old.length ? change.key : [])),
    );
    const stopped = new Set([...pods].filter((pod) => !running.has(nameOf(pod))).map(keyOf));
    const staying = this.#objects.items.flatMap((item) => {
      const line = this.#objects.lineOf(item);
      const isReplaced = pods.has(item) || line.some((key) => keys.has(key));
      if (item['kind'] === 'ResourceClaim') return stopped.has(line[1]) ? handedOn(item) : item;
      if (item['kind'] !== 'Pod') return !isReplaced || line.some((key) => stalled.has(key)) ? item : [];
      // An old pod hands its claims on. Pods that wait already are no part of the question.
      if (running.has(nameOf(item))) return withoutClaims(item);
      return isReplaced || !isBound(item) ? [] : item;
    });
    const templates = this.#objects.manifests.filter(({ kind }) => kind === 'ResourceClaimTemplate');
    const added = this.#planned.map((one, i) => one.added.slice(0, stalls[i]?.pods));
    // New nodes run the new DaemonSets too.
    const daemonSets = this.#planned.flatMap(({ change, sample }) => {
      const { name, namespace } = metadataOf(change.manifest);
      const spec = { template: { spec: sample['spec'] } };
      return isDaemon(change) && change.kept === 0
        ? { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name, namespace }, spec }
        : [];
    });
    const cluster = convert(
      { ...recordAt(this.#list), items: [...staying, ...templates, ...daemonSets, ...added.flat()] },
      isDraft,
    );
    if (!cluster) return undefined;
    const pending = this.#pendingIn(cluster.snapshot);
    const lost = this.#planned.find((_, i) => podsIn(pending[i]) < added[i].length);
    if (lost) throw new ReadError(`cannot tell whether ${lost.change.key} fits: ${whyLost(lost, cluster)}`);
    const daemons = new Set(pending.filter((_, i) => isDaemon(this.#planned[i].change)).flat());
    const stopping = new Set(pending.filter((_, i) => stopsFirst(this.#planned[i].change)).flat());
    const workloads = cluster.snapshot.workloads.flatMap((one) => {
      if (daemons.has(one)) return onEveryNode(one, cluster.snapshot);
      return stopping.has(one) ? { ...one, rolloutPods: 0 } : one;
    });
    return { ...cluster, snapshot: { ...cluster.snapshot, workloads } };
  }

  /** The workloads of the added pods, by change. */
  #pendingIn({ workloads }: Snapshot): Workload[][] {
    const owners = new Set(this.#planned.map(({ owner }) => owner));
    const byOwner = Map.groupBy(
      workloads.filter(({ pending }) => pending),
      ({ namespace, name }) =>
        [name, ownerOfPart(name.replace(/\.on\..*$/, ''))]
          .map((each) => `${namespace}/${each}`)
          .find((key) => owners.has(key)),
    );
    return this.#planned.map(({ owner }) => byOwner.get(owner) ?? []);
  }

  /** What keeps the pods from starting on any node. An object counts as missing only if the dump has others of its kind. */
  #obstacles({ change, added, shared }: Planned): Refusal[] {
    if (added.length === 0) return [];
    const missing = this.#missing(change).filter(({ kind }) =>
      this.#objects.items.some((item) => item['kind'] === kind),
    );
    return [
      ...missing.map(({ what }) => ({ change, pods: added.length, message: `${what} does not exist` })),
      ...shared.map(({ claim, isExclusive }) => ({
        change,
        pods: isExclusive ? Math.max(1, added.length - 1) : 0,
        message: isExclusive
          ? `only one pod at a time can use the claim ${claim}`
          : `its pods start only if the scheduler puts all users of the ReadWriteOnce claim ${claim} on one node`,
      })),
    ];
  }

  #missing(change: Change): { kind: string; what: string }[] {
    const priority = recordAt(change.template, 'spec')['priorityClassName'];
    const classes = priority && !String(priority).startsWith('system-') ? [priority] : [];
    return [
      ...claimsOf(change)
        .filter((claim) => !this.#objects.named('PersistentVolumeClaim', claim, namespaceOf(change.manifest)))
        .map((claim) => ({ kind: 'PersistentVolumeClaim', what: `the claim ${claim}` })),
      ...classes
        .filter((name) => !this.#objects.named('PriorityClass', name))
        .map((name) => ({ kind: 'PriorityClass', what: `the PriorityClass ${name}` })),
    ];
  }

  #notes({ change, added }: Planned, stall: Stall | undefined, { nodes, alternatives }: Snapshot): string[] {
    const { key, manifest, template, replicas, kept, pods } = change;
    const isNew = pods.length === 0 && !this.#objects.today(key);
    const twin =
      isNew &&
      this.#objects.items.find(
        (item) =>
          item['kind'] === manifest['kind'] && metadataOf(item)['name'] === metadataOf(manifest)['name'],
      );
    const size = isDaemon(change) ? 'a pod on each node' : counted(replicas, 'pods');
    const news = `is new: ${size}${twin ? `. It does not replace ${keyOf(twin)}, which is in another namespace` : ''}`;
    const changed =
      added.length === 0 && kept > 0
        ? 'needs no more room'
        : `replaces ${counted(pods.filter(isBound).length, 'pods')} by ${size}`;
    const sidecars = this.#admission.sidecarsOf(change).map(({ container }) => container['name']);
    const tolerated = recordsIn(recordAt(template, 'spec')['tolerations']).map(
      (toleration) => toleration['key'],
    );
    const taints = [...nodes, ...(alternatives?.offers ?? []).map(({ pool }) => pool)].flatMap(
      (node) => node.taints ?? [],
    );
    const device = devicesOf(change).find(
      (name) => !tolerated.includes(name) && taints.some((taint) => taint.key === name),
    );
    return [
      `${key} ${isNew ? news : changed}${sidecars.length > 0 ? `, with the injected ${sidecars.join(', ')}` : ''}.`,
      stall &&
        `${key}: its rollout stalls, because ${counted(stall.pods, 'new pods')} must run beside ${counted(stall.old.length, 'old pods')}. Only those are counted.`,
      device &&
        `${key} does not tolerate the taint ${device}. The answer assumes that the admission plugin ExtendedResourceToleration adds that.`,
      ...this.#missing(change).map(
        ({ what }) => `${key} needs ${what}, which is in neither the dump nor the manifests.`,
      ),
    ].filter((note) => typeof note === 'string');
  }
}

/** The claim of a pod that a manifest replaces. It still shows which devices suit its requests. */
function handedOn(claim: JsonRecord): JsonRecord {
  return { ...claim, metadata: { ...metadataOf(claim), ownerReferences: [{ kind: MANIFEST_OWNER }] } };
}

function podsIn(workloads: readonly Workload[]): number {
  return workloads.reduce((sum, { pending = 0 }) => sum + pending, 0);
}

function whyLost({ added, sample, shared }: Planned, { warnings }: ClusterSnapshot): string {
  const unknown = warnings.find(
    ({ code, objects }) => code === 'unknown-field' && objects?.includes(`Pod ${nameOf(added[0])}`),
  );
  const {
    nodeName,
    schedulerName = 'default-scheduler',
    resourceClaims,
    schedulingGates,
  } = recordAt(sample, 'spec');
  const [field] =
    Object.entries({
      nodeName,
      schedulerName: schedulerName !== 'default-scheduler',
      schedulingGates,
    }).find(([, isSet]) => isSet) ?? [];
  if (unknown) return `its pods have the unknown field ${unknown.subject}`;
  if (field) return `its pods set ${field}, which Restow does not model`;
  if (resourceClaims)
    return 'its pods set resourceClaims, and Restow cannot count their devices. That needs a running pod with the same class and selectors, and room in the quota';
  if (shared.length > 0) return `several pods use the single-node claim ${shared[0].claim}`;
  return 'its pods have a rule that Restow does not model, such as a port that a DaemonSet holds or a single-node volume in use';
}

function rowOf(
  { change, pod, count }: Addition,
  refusals: readonly Refusal[],
): WhatIfFacts['workloads'][number] {
  const running = change.pods.filter(isBound);
  const side = (pods: number, one: JsonRecord | undefined) => ({
    pods,
    requests: Object.fromEntries(
      Array.from(one ? amountsOf(one).requests : [], ([name, nanos]) => [
        name,
        formatUnits(name, unitsOf(name, nanos)),
      ]),
    ),
  });
  return {
    workload: change.key,
    before: side(running.length, running[0]),
    after: side(count + (change.kept > 0 ? running.length : 0), pod),
    refused: Math.max(0, ...refusals.filter((one) => one.change === change).map(({ pods }) => pods)),
  };
}

function onEveryNode(daemon: Workload, { nodes }: Snapshot): Workload[] {
  const hosts = nodes.filter(
    (node) =>
      !node.unschedulable &&
      node.ready !== false &&
      !refusing(daemon, [], { ...judged(node), isSpot: false }),
  );
  if (hosts.length > LIMITS.workloads / 100)
    throw new ReadError(`a DaemonSet on ${hosts.length} nodes is too large`);
  return hosts.map(({ name }) => {
    const nodeSelectorTerms = [
      { matchFields: [{ key: 'metadata.name' as const, operator: 'In' as const, values: [name] }] },
    ];
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
    const affinity = { ...daemon.affinity, nodeAffinity };
    return {
      ...daemon,
      name: `${daemon.name}.on.${name}`.slice(0, 253),
      priority: DAEMON_PRIORITY,
      rescheduled: false,
      affinity,
    };
  });
}
