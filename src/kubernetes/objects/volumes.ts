import type { PodSpec, Volume } from 'kubernetes-types/core/v1';
import type { Unvalidated } from '../input/unvalidated.ts';
import { readDriverName } from './csi-drivers.ts';

/** A volume of a pod that matters for where the pod may be. */
export type VolumeUse =
  | { readonly kind: 'claim'; readonly claim: string }
  | { readonly kind: 'empty-dir'; readonly name: string }
  | { readonly kind: 'host-path'; readonly name: string }
  | { readonly kind: 'driver'; readonly driver: string }
  | { readonly kind: 'ephemeral'; readonly name: string }
  | { readonly kind: 'other' };

/** Volume types that are the same on every node, or hold only temporary data. */
const HARMLESS: ReadonlySet<string> = new Set<keyof Volume | 'image'>([
  'configMap',
  'secret',
  'downwardAPI',
  'projected',
  'image',
  'nfs',
  'gitRepo',
  'cephfs',
  'glusterfs',
  'azureFile',
]);

export function readVolumes(spec: Unvalidated<PodSpec>): VolumeUse[] {
  return spec.at('volumes').list().flatMap(readVolume);
}

function readVolume(volume: Unvalidated<Volume>): VolumeUse[] {
  const name = volume.at('name').text() ?? '';
  const kinds = volume.keys().filter((key) => key !== 'name' && volume.at(key as keyof Volume).isGiven);
  return kinds.flatMap((kind): VolumeUse[] => {
    if (HARMLESS.has(kind)) return [];
    switch (kind) {
      case 'persistentVolumeClaim': {
        const claim = volume.at('persistentVolumeClaim').needed('claimName').text();
        return claim === undefined ? [] : [{ kind: 'claim', claim }];
      }
      case 'emptyDir':
        return isInMemory(volume.at('emptyDir').at('medium').text()) ? [] : [{ kind: 'empty-dir', name }];
      case 'ephemeral':
        return [{ kind: 'ephemeral', name }];
      case 'hostPath':
        return [{ kind: 'host-path', name }];
      case 'csi': {
        const driver = readDriverName(volume.at('csi').needed('driver'));
        return driver === undefined ? [] : [{ kind: 'driver', driver }];
      }
      default:
        return [{ kind: 'other' }];
    }
  });
}

/** Whether an emptyDir's medium is `Memory` or huge pages, whose data is temporary. */
function isInMemory(medium = ''): boolean {
  return medium === 'Memory' || medium.startsWith('HugePages');
}
