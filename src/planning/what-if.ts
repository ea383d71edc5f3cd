/** Turns manifests into pending pods, so that `makeRoom` answers whether a deployment fits and what it costs. */
import { readDocuments } from '../input/documents.ts';
import { ReadError } from '../input/read-error.ts';
import { isRecord, type JsonRecord, recordAt, recordsIn } from '../input/record.ts';
import { isLive } from '../kubernetes/pods/live.ts';
import { MANIFEST_OWNER } from '../kubernetes/pods/pending.ts';
import { LIMITS } from '../model/limits.ts';
import { judged, refusing } from '../model/problem/repair.ts';
import { parseQuantity } from '../model/quantity.ts';
import type { Snapshot, Workload } from '../model/snapshot.ts';
import { counted } from '../model/values/counted.ts';

/** The code of the warnings that mark a snapshot as hypothetical. */
export const WHAT_IF = 'what-if';

const MAX_PODS = 20_000;
/** DaemonSet pods have no other node to go to, so they get room first. */
const DAEMON_PRIORITY = 2_000_001_000;

export interface Manifests {
  readonly objects: readonly JsonRecord[];
  /** For objects that state none, as `helm template` prints them. */
  readonly namespace?: string | undefined;
}

/** Reads the output of `helm template` or Kustomize. @throws ReadError */
export async function readManifests(text: AsyncIterable<string> | Iterable<string>): Promise<JsonRecord[]> {
  const objectsIn = (value: unknown): JsonRecord[] => {
    if (value === null || value === undefined) return [];
    if (Array.isArray(value)) return value.flatMap(objectsIn);
    if (isRecord(value) && Array.isArray(value['items'])) return objectsIn(value['items']);
    if (isRecord(value) && typeof value['kind'] === 'string') return [value];
    throw new ReadError(
      'a document is not a Kubernetes object: it needs "kind". Render a chart with `helm template`',
    );
  };
  const objects = (await Array.fromAsync(readDocuments(text))).flatMap(objectsIn);
  if (objects.length === 0) throw new ReadError('found no Kubernetes objects');
  return objects;
}

const metadataOf = (object: unknown): JsonRecord => recordAt(object, 'metadata');
const keyOf = (object: JsonRecord): string =>
  `${object['kind']} ${metadataOf(object)['namespace'] ?? 'default'}/${metadataOf(object)['name']}`;

function templateOf(object: JsonRecord): JsonRecord | undefined {
  const template = object['kind'] === 'Pod' ? object : recordAt(object, 'spec', 'template');
  return Array.isArray(recordAt(template, 'spec')['containers']) ? template : undefined;
}

/** Kinds whose pod templates start no pod by themselves. */
const INERT = /(Policy|Template|Runtime|Definition|^CronJob)$/;

function hasContainers(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasContainers);
  return (
    isRecord(value) && (recordsIn(value['containers']).length > 0 || Object.values(value).some(hasContainers))
  );
}

/** Whether an operator, which may start pods for it, owns this kind. */
function isCustom({ apiVersion }: JsonRecord): boolean {
  const [group] = String(apiVersion).split('/');
  return group.includes('.') && !group.endsWith('.k8s.io');
}

/** For a manifest without a pod template. @throws ReadError if it holds pods elsewhere */
function notesOnUncounted(manifest: JsonRecord): string[] {
  const key = keyOf(manifest);
  if (!INERT.test(String(manifest['kind'])) && hasContainers(manifest['spec']))
    throw new ReadError(
      `cannot tell whether ${key} fits: Restow reads pods only from spec.template. Leave it out to ask about the rest`,
    );
  if (manifest['kind'] === 'CronJob') return [`${key} is not counted.`];
  return isCustom(manifest) ? [`${key} is not counted, nor any pod that an operator starts for it.`] : [];
}

/** A cluster's objects with a deployment added. */
export class WhatIf {
  readonly objects: { items: JsonRecord[] };
  readonly #notes: string[] = [];
  readonly #known: Map<string, JsonRecord>;
  readonly #byKind: Map<unknown, JsonRecord[]>;
  /** The pods that each manifest adds, by the name of their workload. */
  readonly #added = new Map<string, { key: string; pods: number }>();

  /** @throws ReadError */
  constructor(list: unknown, { objects, namespace = 'default' }: Manifests) {
    const items = recordsIn(recordAt(list)['items']);
    const manifests = objects
      .filter((object) => !/test/.test(String(recordAt(object, 'metadata', 'annotations')['helm.sh/hook'])))
      .map((object) => ({
        ...object,
        metadata: { ...metadataOf(object), namespace: metadataOf(object)['namespace'] || namespace },
      }));
    this.#known = new Map(items.map((item) => [keyOf(item), item]));
    this.#byKind = Map.groupBy<unknown, JsonRecord>([...manifests, ...items], (item) => item['kind']);
    const replaced = new Set<string>();
    const pods = [...new Map(manifests.map((one) => [keyOf(one), one])).values()].flatMap((one) =>
      this.#podsOf(one, replaced),
    );
    // Pods that wait already are no part of the question.
    const isWaiting = (item: JsonRecord): boolean =>
      item['kind'] === 'Pod' && !recordAt(item, 'spec')['nodeName'];
    const staying = items.filter(
      (item) => !isWaiting(item) && !this.#lineOf(item).some((key) => replaced.has(key)),
    );
    this.objects = { ...recordAt(list), items: [...staying, ...pods] };
  }

  /** Adds the notes, and a pod of each DaemonSet for each of its nodes. @throws ReadError if a pod could not be converted */
  completed(snapshot: Snapshot): Snapshot {
    const ownerOf = ({ namespace, name }: Workload): string =>
      [`${namespace}/${name}`, `${namespace}/${name.replace(/(\.pending)?(\.\d+)?$/, '')}`].find((key) =>
        this.#added.has(key),
      ) ?? '';
    const converted = Map.groupBy(
      snapshot.workloads.filter(({ pending }) => pending),
      ownerOf,
    );
    for (const [name, { key, pods }] of this.#added)
      if ((converted.get(name) ?? []).reduce((sum, { pending = 0 }) => sum + pending, 0) < pods)
        throw new ReadError(
          `cannot tell whether ${key} fits: its pods have a misspelt field or a rule that Restow does not model, such as nodeName, another scheduler, a resource claim, a scheduling gate, a port that a DaemonSet holds or a single-node volume in use`,
        );
    const workloads = snapshot.workloads.flatMap((workload) =>
      workload.pending && this.#added.get(ownerOf(workload))?.key.startsWith('DaemonSet ')
        ? onEveryNode(workload, snapshot)
        : workload,
    );
    const notes = this.#notes.length > 0 ? this.#notes : ['The manifests have no workloads.'];
    const warnings = notes.map((message, i) => ({ code: WHAT_IF, subject: `manifest ${i + 1}`, message }));
    return { ...snapshot, workloads, warnings: [...warnings, ...(snapshot.warnings ?? [])] };
  }

  /** The keys of an object and of its controllers. */
  #lineOf(object: JsonRecord): string[] {
    const line = [keyOf(object)];
    for (
      let at: JsonRecord | undefined = object;
      at && line.length < 4;
      at = this.#known.get(line.at(-1) ?? '')
    ) {
      const owner = recordsIn(metadataOf(at)['ownerReferences']).find(({ controller }) => controller);
      if (!owner) break;
      line.push(keyOf({ kind: owner['kind'], metadata: { ...metadataOf(at), name: owner['name'] } }));
    }
    return line;
  }

  /** @param replaced gets the manifest's key if its running pods go */
  #podsOf(manifest: JsonRecord, replaced: Set<string>): JsonRecord[] {
    const [key, template] = [keyOf(manifest), templateOf(manifest)];
    const { name, namespace } = metadataOf(manifest);
    if (!template) {
      this.#notes.push(...notesOnUncounted(manifest));
      return [];
    }
    if (typeof name !== 'string')
      throw new ReadError(`a ${manifest['kind']} of the manifests has no metadata.name`);
    const old = this.#known.get(key);
    const wanted = this.#replicasOf(manifest, old);
    const running = (this.#byKind.get('Pod') ?? []).filter(
      (pod) => old && recordAt(pod, 'spec')['nodeName'] && isLive(pod) && this.#lineOf(pod).includes(key),
    ).length;
    const isDaemon = manifest['kind'] === 'DaemonSet';
    const isSame = old !== undefined && placementOf(templateOf(old)) === placementOf(template);
    const kept = isSame && (isDaemon || running <= wanted) ? Math.min(running, wanted) : 0;
    if (kept === 0) replaced.add(key);
    const twin = old
      ? undefined
      : [...this.#known.keys()].find(
          (other) => other.startsWith(`${manifest['kind']} `) && other.endsWith(`/${name}`),
        );
    const size = isDaemon ? 'a pod on each node' : counted(wanted, 'pods');
    const news = `is new: ${size}${twin ? `. It does not replace ${twin}, which is in another namespace` : ''}`;
    const changed =
      kept === wanted && isSame ? 'needs no more room' : `replaces ${counted(running, 'pods')} by ${size}`;
    this.#notes.push(`${key} ${old ? changed : news}.`);
    for (const missing of this.#missing(namespace, recordAt(template, 'spec')))
      this.#notes.push(`${key} needs ${missing}, which is in neither the dump nor the manifests.`);
    let owner = name;
    while (this.#added.has(`${namespace}/${owner}`)) owner += `-${String(manifest['kind']).toLowerCase()}`;
    this.#added.set(`${namespace}/${owner}`, { key, pods: wanted - kept });
    if ([...this.#added.values()].reduce((sum, { pods }) => sum + pods, 0) > MAX_PODS)
      throw new ReadError(`the manifests add more than ${MAX_PODS} pods`);
    return Array.from({ length: wanted - kept }, (_, i) => ({
      ...{ apiVersion: 'v1', kind: 'Pod', status: { phase: 'Pending' } },
      metadata: {
        ...{ name: `${owner.slice(0, 200)}-added-${kept + i}`, namespace },
        ...{ labels: metadataOf(template)['labels'], annotations: metadataOf(template)['annotations'] },
        ownerReferences: [
          { apiVersion: 'restow.dev/v1', kind: MANIFEST_OWNER, name: owner, controller: true },
        ],
      },
      spec: this.#admitted(manifest, recordAt(template, 'spec'), kept + i),
    }));
  }

  /** The objects that a pod names, and without which it would not start. */
  #missing(namespace: unknown, { volumes, priorityClassName: priority }: JsonRecord): string[] {
    const has = (kind: string, name: unknown, within?: unknown): boolean =>
      (this.#byKind.get(kind) ?? [])
        .map(metadataOf)
        .some((one) => one['name'] === name && (within ?? one['namespace']) === one['namespace']);
    const claims = recordsIn(volumes)
      .flatMap((volume) => recordAt(volume, 'persistentVolumeClaim')['claimName'] ?? [])
      .filter((claim) => !has('PersistentVolumeClaim', claim, namespace));
    const lacksClass = priority && !String(priority).startsWith('system-') && !has('PriorityClass', priority);
    return [
      ...claims.map((claim) => `the claim ${claim}`),
      ...(lacksClass ? [`the PriorityClass ${priority}`] : []),
    ];
  }

  /** A manifest without a count keeps the present one. An autoscaler raises it to its minimum. */
  #replicasOf(manifest: JsonRecord, old: JsonRecord | undefined): number {
    const { replicas, parallelism, completions } = recordAt(manifest, 'spec');
    const count = replicas ?? parallelism ?? recordAt(old, 'spec')['replicas'] ?? 1;
    if (typeof count !== 'number' || !Number.isInteger(count) || count < 0)
      throw new ReadError(`${keyOf(manifest)}: the number of replicas is not a whole number`);
    const autoscaler = this.#byKind.get('HorizontalPodAutoscaler')?.find((hpa) => {
      const { kind, name } = recordAt(hpa, 'spec', 'scaleTargetRef');
      return keyOf({ kind, metadata: { ...metadataOf(hpa), name } }) === keyOf(manifest);
    });
    const least = count > 0 ? Math.ceil(Number(recordAt(autoscaler, 'spec')['minReplicas'])) || 0 : 0;
    return Math.min(Math.max(count, least), Number(completions) || Number.POSITIVE_INFINITY);
  }

  /** A pod's spec after the API server's defaults and admission. Claims that are not bound yet fit any node. */
  #admitted(manifest: JsonRecord, spec: JsonRecord, ordinal: number): JsonRecord {
    const { name, namespace } = metadataOf(manifest);
    const ranges = (this.#byKind.get('LimitRange') ?? [])
      .filter((range) => metadataOf(range)['namespace'] === namespace)
      .flatMap((range) => recordsIn(recordAt(range, 'spec')['limits']))
      .filter(({ type }) => type === 'Container');
    const defaults = Object.assign(
      {},
      ...ranges.flatMap((range) => [recordAt(range, 'default'), recordAt(range, 'defaultRequest')]),
    );
    const [containers, initContainers] = ['containers', 'initContainers'].map((list) =>
      recordsIn(spec[list]).map((container) => ({
        ...container,
        resources: {
          ...recordAt(container, 'resources'),
          requests: { ...defaults, ...requestsOf(container) },
        },
      })),
    );
    const devices = containers.flatMap(({ resources }) =>
      Object.keys(resources.requests).filter((key) => key.includes('/')),
    );
    const claims = recordsIn(recordAt(manifest, 'spec')['volumeClaimTemplates']).map((claim) => ({
      name: metadataOf(claim)['name'],
      persistentVolumeClaim: { claimName: `${metadataOf(claim)['name']}-${name}-${ordinal}` },
    }));
    const volumes = [...recordsIn(spec['volumes']), ...claims].filter((volume: JsonRecord) => {
      const { claimName } = recordAt(volume, 'persistentVolumeClaim');
      const claim = this.#known.get(`PersistentVolumeClaim ${namespace}/${claimName}`);
      return claimName ? recordAt(claim, 'status')['phase'] === 'Bound' : !volume['ephemeral'];
    });
    const priorityClass = this.#byKind
      .get('PriorityClass')
      ?.find((one) => metadataOf(one)['name'] === spec['priorityClassName']);
    const tolerations = [
      ...recordsIn(spec['tolerations']),
      ...devices.map((key) => ({ key, operator: 'Exists', effect: 'NoSchedule' })),
    ];
    return { ...spec, containers, initContainers, volumes, tolerations, priority: priorityClass?.['value'] };
  }
}

/** A request defaults to its limit. */
function requestsOf(container: JsonRecord): JsonRecord {
  return { ...recordAt(container, 'resources', 'limits'), ...recordAt(container, 'resources', 'requests') };
}

/** The parts of a pod template that decide where it fits, as text. */
function placementOf(template: JsonRecord | undefined): string {
  const spec = recordAt(template, 'spec');
  const containers = [...recordsIn(spec['initContainers']), ...recordsIn(spec['containers'])].map(
    (container) => [
      Object.entries(requestsOf(container))
        .map(([key, amount]) => `${key} ${parseQuantity(String(amount))}`)
        .sort(),
      recordsIn(container['ports']).flatMap(({ hostPort }) => hostPort ?? []),
    ],
  );
  const fields = ['nodeSelector', 'affinity', 'tolerations', 'topologySpreadConstraints', 'resources'];
  const given = fields.map((field) => (Object.keys(spec[field] ?? {}).length > 0 ? spec[field] : null));
  return JSON.stringify([containers, given], (_, value) =>
    isRecord(value) ? Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)) : value,
  );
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
      affinity,
    };
  });
}
