/** Nothing shows that an only replica can share its files with a copy of itself, so it must stop before it moves. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { MOVABLE } from '../input/annotations.ts';
import type { Dump } from '../input/dump.ts';
import { sharedSourceOf } from '../input/shared-sources.ts';
import type { Owner } from '../objects/owners.ts';
import type { ClusterPod } from '../objects/pod.ts';

export function isOnlyWriter({ object, namespace }: ClusterPod, owner: Owner, dump: Dump): boolean {
  if (owner.scale?.replicas !== 1 || owner.isRecreated || owner.isOptedIn) return false;
  if (recordAt(object.claimed.raw, 'metadata', 'annotations')[MOVABLE] === 'true') return false;
  const { volumes, containers, initContainers } = recordAt(object.claimed.raw, 'spec');
  const mounts = [...recordsIn(containers), ...recordsIn(initContainers)].flatMap(({ volumeMounts }) =>
    recordsIn(volumeMounts),
  );
  const isWritable = ({ readOnly, claimName }: JsonRecord): boolean => {
    if (readOnly === true || claimName === undefined) return readOnly !== true;
    const claim = dump.find('PersistentVolumeClaim', namespace, String(claimName));
    return (
      claim?.claimed
        .at('spec')
        .at('accessModes')
        .textList()
        .some((mode) => mode !== 'ReadOnlyMany') ?? false
    );
  };
  return recordsIn(volumes).some((volume) => {
    const source = sharedSourceOf(volume);
    const own = mounts.filter(({ name }) => name === volume['name']);
    // A dump may have lost its mounts, so a volume without any counts as written.
    return (
      source && isWritable(source) && (own.length === 0 || own.some(({ readOnly }) => readOnly !== true))
    );
  });
}
