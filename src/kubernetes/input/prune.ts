import { isRecord, type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { KINDS } from './kinds.ts';
import { isUsageObject } from './usage-objects.ts';

const UNUSED_IN_CONTAINERS = [
  'args',
  'command',
  'env',
  'envFrom',
  'lifecycle',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
  'securityContext',
  'volumeMounts',
  'terminationMessagePath',
];
const UNUSED_IN_STATUSES = ['state', 'lastState', 'image', 'imageID', 'containerID', 'volumeMounts', 'user'];
const USED_ANNOTATIONS =
  /^(restow\.dev\/|karpenter\.sh\/|cluster-autoscaler\.|kubernetes\.io\/config\.mirror)/;

/** Objects that describe node groups. Snapshots ignore them; pool minimums and catalogs read them. */
export function describesNodeGroups(object: JsonRecord): boolean {
  if (object['kind'] === 'NodePool') return String(object['apiVersion']).startsWith('karpenter.sh/');
  return (
    object['kind'] === 'ConfigMap' && recordAt(object, 'metadata')['name'] === 'cluster-autoscaler-status'
  );
}

/**
 * Drops what planning never reads, in place: most of a dump's bytes, and its secrets.
 * Items of typed lists have no `kind` yet, so pods are recognized by their shape.
 */
export function prune(item: unknown): unknown {
  if (!isRecord(item) || 'items' in item) return item;
  const { apiVersion, kind } = item;
  if (isUsageObject(item)) {
    pruneMetadata(recordAt(item, 'metadata'));
    return item;
  }
  if (typeof kind === 'string' && !Object.hasOwn(KINDS, kind) && !describesNodeGroups(item))
    return { apiVersion, kind };
  const status = recordAt(item, 'status');
  clear(status, ['images']);
  if (kind === 'ReplicaSet' || kind === 'Job') {
    prunePodSpec(recordAt(item, 'spec', 'template', 'spec'));
    if ('ownerReferences' in recordAt(item, 'metadata')) pruneMetadata(recordAt(item, 'metadata'));
  } else if ('containers' in recordAt(item, 'spec')) {
    prunePodSpec(recordAt(item, 'spec'));
    pruneMetadata(recordAt(item, 'metadata'));
    for (const key of ['containerStatuses', 'initContainerStatuses'])
      for (const container of recordsIn(status[key])) pruneContainerStatus(container);
    for (const condition of recordsIn(status['conditions']))
      clear(condition, ['lastTransitionTime', 'message']);
  }
  return item;
}

export function isOomKilled(containerStatus: JsonRecord): boolean {
  return ['state', 'lastState'].some(
    (key) => recordAt(containerStatus, key, 'terminated')['reason'] === 'OOMKilled',
  );
}

/** Right-sizing needs to know of an OOM kill. */
function pruneContainerStatus(status: JsonRecord): void {
  const wasKilled = isOomKilled(status);
  clear(status, UNUSED_IN_STATUSES);
  if (wasKilled) status['lastState'] = { terminated: { reason: 'OOMKilled' } };
}

function pruneMetadata(metadata: JsonRecord): void {
  clear(metadata, ['managedFields']);
  const { annotations } = metadata;
  if (isRecord(annotations))
    metadata['annotations'] = Object.fromEntries(
      Object.entries(annotations).filter(([key]) => USED_ANNOTATIONS.test(key)),
    );
}

function prunePodSpec(spec: JsonRecord): void {
  for (const key of ['containers', 'initContainers'])
    for (const container of recordsIn(spec[key])) clear(container, UNUSED_IN_CONTAINERS);
  for (const volume of recordsIn(spec['volumes'])) clear(recordAt(volume, 'projected'), ['sources']);
}

/** `delete` would turn the object into a hash table, which takes several times the memory. */
function clear(record: JsonRecord, keys: readonly string[]): void {
  for (const key of keys) if (key in record) record[key] = undefined;
}
