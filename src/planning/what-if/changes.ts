/** What each manifest does to the pods of the cluster: how many it wants, and how they replace the running ones. */
import { ReadError } from '../../input/read-error.ts';
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { isLive } from '../../kubernetes/objects/live.ts';
import { parseQuantity } from '../../model/quantity.ts';
import { isRecord } from '../../model/values/records.ts';
import { keyOf, metadataOf, namespaceOf, type Objects } from './manifests.ts';
import { type OperatedPods, operatedPods, SCHEDULING } from './operators.ts';

/** How many pods a rollout may lack, and how many it may have beyond its replicas. */
export interface Pace {
  readonly maxUnavailable: number;
  readonly maxSurge: number;
}

export interface Change extends Pace {
  /** Such as `Deployment shop/web`. */
  readonly key: string;
  readonly manifest: JsonRecord;
  readonly template: JsonRecord;
  /** The template of the running pods, if the dump has it. */
  readonly oldTemplate: JsonRecord | undefined;
  /** For a DaemonSet, per node. */
  readonly replicas: number;
  /** Its unfinished pods in the dump. */
  readonly pods: readonly JsonRecord[];
  /** How many of them run and stay. If none does, all are replaced. */
  readonly kept: number;
}

/** All old pods stop before a new one starts. */
export const AT_ONCE: Pace = { maxUnavailable: Infinity, maxSurge: -Infinity };
const WORKLOAD_KINDS = /^(Deployment|StatefulSet|DaemonSet|ReplicaSet|ReplicationController|Job|Pod)$/;

/** What custom resources with a pod template call their replicas. */
const COUNT_FIELDS = [
  'instances',
  'numberOfInstances',
  'replicaCount',
  'minRunners',
  'members',
  'size',
  'count',
];

export const isBound = (pod: JsonRecord): boolean => Boolean(recordAt(pod, 'spec')['nodeName']);

export function containersOf(pod: unknown): JsonRecord[] {
  return ['initContainers', 'containers'].flatMap((list) => recordsIn(recordAt(pod, 'spec')[list]));
}

export function templateOf(object: JsonRecord | undefined): JsonRecord | undefined {
  const template = object?.['kind'] === 'Pod' ? object : recordAt(object, 'spec', 'template');
  return recordsIn(recordAt(template, 'spec')['containers']).length > 0 ? template : undefined;
}

/** Undefined for a manifest whose pods, if it has any, are unknown. @throws ReadError */
export function changesOf(manifest: JsonRecord, objects: Objects): Change[] | undefined {
  const operated = operatedPods(manifest, objects);
  const key = keyOf(manifest);
  const oldTemplate = templateOf(objects.today(key));
  const spec = recordAt(manifest, 'spec');
  // A patch that states no template leaves the present one.
  const template = templateOf(manifest) ?? ('template' in spec ? undefined : oldTemplate);
  if (!operated && !template && WORKLOAD_KINDS.test(String(manifest['kind'])))
    throw new ReadError(
      `cannot tell whether ${key} fits: it has no containers. If it is a patch, add the patched manifest`,
    );
  if ((operated || template) && typeof metadataOf(manifest)['name'] !== 'string')
    throw new ReadError(`a ${manifest['kind']} of the manifests has no metadata.name`);
  if (operated || !template)
    return operated?.map((each) => operatedChange(manifest, each, operated.length, objects));
  const pods = objects.podsOf(key).filter(isLive);
  const replicas = replicasOf(manifest, objects);
  if (replicas === undefined) return undefined;
  const isSame = oldTemplate !== undefined && isSameRevision(oldTemplate, template);
  const running = pods.filter(isBound).length;
  const kept =
    isSame && (manifest['kind'] === 'DaemonSet' || running <= replicas) ? Math.min(running, replicas) : 0;
  const pace = isSame ? AT_ONCE : paceOf(manifest, objects.today(key), replicas);
  return [{ key, manifest, template, oldTemplate, replicas, pods, kept, ...pace }];
}

function operatedChange(
  manifest: JsonRecord,
  operated: OperatedPods,
  parts: number,
  objects: Objects,
): Change {
  const { labels, moreLabels, spec } = operated;
  const key = `${keyOf(manifest)}${parts > 1 ? ` (${Object.values(labels)[0]})` : ''}`;
  const replicas = wholeNumber(operated.replicas, key);
  const pods = objects
    .all('Pod', namespaceOf(manifest))
    .filter(
      (pod) =>
        isLive(pod) &&
        Object.entries(labels).every(([name, value]) => recordAt(pod, 'metadata', 'labels')[name] === value),
    );
  const running = pods.filter(isBound);
  const template = { metadata: { labels: { ...moreLabels, ...labels } }, spec };
  const selected = Object.entries(recordAt(spec, 'nodeSelector'));
  const isSame = running.every(
    (pod) =>
      selected.every(([label, value]) => recordAt(pod, 'spec', 'nodeSelector')[label] === value) &&
      containersOf(template).every((wanted) =>
        containersOf(pod).some((one) => amountsOf(one) === amountsOf(wanted)),
      ),
  );
  const kept = isSame && running.length <= replicas ? running.length : 0;
  return { key, manifest, template, oldTemplate: undefined, replicas, pods, kept, ...AT_ONCE };
}

function wholeNumber(count: unknown, key: string): number {
  if (typeof count === 'number' && Number.isInteger(count) && count >= 0) return count;
  throw new ReadError(`${key}: the number of replicas is not a whole number`);
}

/**
 * A manifest without a count keeps the present one. An autoscaler restores today's count, within its limits.
 * @returns undefined for a custom resource that states no count, because only its operator knows the default
 */
function replicasOf(manifest: JsonRecord, objects: Objects): number | undefined {
  const key = keyOf(manifest);
  const spec = recordAt(manifest, 'spec');
  const { replicas, parallelism, completions, suspend } = spec;
  const custom = COUNT_FIELDS.map((field) => spec[field]).find((each) => typeof each === 'number');
  const present = recordAt(objects.today(key), 'spec')['replicas'];
  const stated = replicas ?? parallelism ?? custom ?? present;
  const count = wholeNumber(stated ?? 1, key);
  const [hpa, keda] = ['HorizontalPodAutoscaler', 'ScaledObject'].map((kind) =>
    objects.all(kind, namespaceOf(manifest)).find((scaler) => {
      const { kind: target = 'Deployment', name } = recordAt(scaler, 'spec', 'scaleTargetRef');
      return target === manifest['kind'] && name === metadataOf(manifest)['name'];
    }),
  );
  const hasDefault = WORKLOAD_KINDS.test(String(manifest['kind'])) || manifest['kind'] === 'Rollout';
  if (stated === undefined && !hasDefault && !hpa && !keda) return undefined;
  // Zero replicas switch an HPA off, but not KEDA.
  if (!keda && (!hpa || count === 0)) return suspend ? 0 : Math.min(count, Number(completions) || Infinity);
  const { minReplicas, maxReplicas, minReplicaCount, maxReplicaCount } = recordAt(keda ?? hpa, 'spec');
  const desired = hpa && recordAt(objects.today(keyOf(hpa)), 'status')['desiredReplicas'];
  const least = [count, minReplicas ?? minReplicaCount, desired ?? present].map(
    (each) => Math.ceil(Number(each)) || 0,
  );
  return Math.min(
    Math.max(...least),
    Math.max(1, Math.ceil(Number(maxReplicas ?? maxReplicaCount))) || Infinity,
  );
}

/** The surge rounds up and the unavailable pods round down, as in the Deployment controller (`ResolveFenceposts`). */
function paceOf(manifest: JsonRecord, old: JsonRecord | undefined, replicas: number): Pace {
  const { kind } = manifest;
  const spec = recordAt(manifest, 'spec');
  // A pod with a volume of its own takes the place of its predecessor, whatever the others do.
  if (kind === 'StatefulSet' && !spec['volumeClaimTemplates']) return { maxUnavailable: 1, maxSurge: 0 };
  const strategy = recordAt(spec['strategy'] ?? recordAt(old, 'spec')['strategy']);
  if (strategy['blueGreen'] || recordAt(strategy, 'canary')['trafficRouting'])
    return { maxUnavailable: -replicas + 1, maxSurge: Infinity };
  if ((kind !== 'Deployment' && kind !== 'Rollout') || strategy['type'] === 'Recreate') return AT_ONCE;
  const scaled = (field: string, round: (amount: number) => number): number => {
    const stated = recordAt(strategy['rollingUpdate'] ?? strategy['canary'])[field] ?? '25%';
    const [, count, percent] = /^(\d+)(%?)$/.exec(String(stated)) ?? [];
    if (!count)
      throw new ReadError(`${keyOf(manifest)}: ${field} is neither a whole number nor a percentage`);
    return percent ? round((Number(count) * replicas) / 100) : Number(count);
  };
  const [maxUnavailable, maxSurge] = [scaled('maxUnavailable', Math.floor), scaled('maxSurge', Math.ceil)];
  return { maxUnavailable: maxUnavailable || Number(maxSurge === 0), maxSurge };
}

/** A request defaults to its limit. */
export function requestsOf(container: JsonRecord): JsonRecord {
  return { ...recordAt(container, 'resources', 'limits'), ...recordAt(container, 'resources', 'requests') };
}

function amountsOf(container: JsonRecord): string {
  return [requestsOf(container), recordAt(container, 'resources', 'limits')]
    .map((amounts) =>
      Object.entries(amounts)
        .map(([key, amount]) => `${key} ${parseQuantity(String(amount))}`)
        .sort(),
    )
    .join(';');
}

/** Annotations that only the cluster has, such as that of `kubectl rollout restart`, survive a deployment. */
function isSameRevision(old: JsonRecord, template: JsonRecord): boolean {
  const [before, after] = [old, template].map((one) => recordAt(one, 'metadata', 'annotations'));
  return (
    revisionOf(old) === revisionOf(template) && Object.keys(after).every((key) => after[key] === before[key])
  );
}

/** The parts of a pod template that a dump keeps and the API server leaves alone, as text. A change starts a rollout. */
function revisionOf(template: JsonRecord): string {
  const spec = recordAt(template, 'spec');
  const containers = containersOf(template).map((container) => [
    container['image'],
    amountsOf(container),
    recordsIn(container['ports']).flatMap(({ hostPort }) => hostPort ?? []),
  ]);
  const fields = [...SCHEDULING, 'resources'];
  const given = fields.map((field) => (Object.keys(spec[field] ?? {}).length > 0 ? spec[field] : null));
  return JSON.stringify([containers, given, recordAt(template, 'metadata', 'labels')], (_, value) =>
    isRecord(value) ? Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)) : value,
  );
}
