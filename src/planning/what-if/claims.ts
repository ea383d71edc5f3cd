/** The volumes of new pods. A claim that is not bound yet fits any node, but may tie its pods to one. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import type { Change } from './changes.ts';
import { metadataOf, namespaceOf, type Objects } from './manifests.ts';

const claimOf = (volume: JsonRecord): unknown => recordAt(volume, 'persistentVolumeClaim')['claimName'];

export function claimsOf({ template }: Change): string[] {
  return recordsIn(recordAt(template, 'spec')['volumes']).flatMap(
    (volume) => String(claimOf(volume) ?? '') || [],
  );
}

export function withoutClaims(pod: JsonRecord): JsonRecord {
  const spec = recordAt(pod, 'spec');
  return {
    ...pod,
    spec: { ...spec, volumes: recordsIn(spec['volumes']).filter((volume) => !claimOf(volume)) },
  };
}

function isBound(objects: Objects, { manifest }: Change, claim: unknown): boolean {
  const found = objects.today(`PersistentVolumeClaim ${namespaceOf(manifest)}/${claim}`);
  return recordAt(found, 'status')['phase'] === 'Bound';
}

/** The volumes of one pod that decide where it fits. */
export function volumesOf(change: Change, ordinal: number, objects: Objects): JsonRecord[] {
  const { manifest, template } = change;
  const own = recordsIn(recordAt(manifest, 'spec')['volumeClaimTemplates']).map((claim) => ({
    name: metadataOf(claim)['name'],
    persistentVolumeClaim: {
      claimName: `${metadataOf(claim)['name']}-${metadataOf(manifest)['name']}-${ordinal}`,
    },
  }));
  return [...recordsIn(recordAt(template, 'spec')['volumes']), ...own].filter((volume: JsonRecord) =>
    claimOf(volume) ? isBound(objects, change, claimOf(volume)) : !volume['ephemeral'],
  );
}

export interface SharedClaim {
  readonly claim: string;
  /** Whether only one pod may use it, rather than the pods of one node. */
  readonly isExclusive: boolean;
  readonly isNew: boolean;
}

/** The single-node claims that a new pod needs while another pod has them, such as its predecessor in a rollout. */
export function sharedClaims(change: Change, all: readonly Change[], objects: Objects): SharedClaim[] {
  const namespace = namespaceOf(change.manifest);
  const overlaps = change.maxUnavailable < 1 && change.pods.length > 0;
  return claimsOf(change).flatMap((claim) => {
    const modes = recordAt(objects.named('PersistentVolumeClaim', claim, namespace), 'spec')['accessModes'];
    const users = all
      .filter((other) => namespaceOf(other.manifest) === namespace && claimsOf(other).includes(claim))
      .reduce((sum, { replicas }) => sum + replicas, 0);
    const isNew = !isBound(objects, change, claim);
    const isSingle = Array.isArray(modes) && !/Many/.test(String(modes));
    return isSingle && (users > 1 || (overlaps && !isNew))
      ? { claim, isExclusive: /OncePod/.test(String(modes)), isNew }
      : [];
  });
}

/** The labels and the affinity that keep the users of new claims on one node. */
export function tiedTogether(
  shared: readonly SharedClaim[],
  spec: JsonRecord,
): { labels: JsonRecord; affinity: unknown } {
  const labels = shared
    .filter(({ isNew }) => isNew)
    .map(({ claim }) => ({ [`${claim.slice(0, 200)}.claim.restow.dev/shared`]: 'true' }));
  const affinity = recordAt(spec, 'affinity');
  const field = 'requiredDuringSchedulingIgnoredDuringExecution';
  const terms = labels.map((matchLabels) => ({
    labelSelector: { matchLabels },
    topologyKey: 'kubernetes.io/hostname',
  }));
  const podAffinity = { [field]: [...recordsIn(recordAt(affinity, 'podAffinity')[field]), ...terms] };
  return {
    labels: Object.assign({}, ...labels),
    affinity: terms.length > 0 ? { ...affinity, podAffinity } : spec['affinity'],
  };
}
