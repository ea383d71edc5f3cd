import type { ClusterPod } from '../pods/pod.ts';
import { readVolumes } from '../volumes/volumes.ts';
import type { Owner } from '../workloads/owners.ts';

/** Whether pods move although they would lose the data in an emptyDir on disk. */
export const EMPTY_DIR_POLICIES = ['by-owner', 'move', 'stay'] as const;
export type EmptyDirPolicy = (typeof EMPTY_DIR_POLICIES)[number];

/** Whether a pod's emptyDir volumes pin it. By default, only a StatefulSet is assumed to need their data. */
export function keepsEmptyDirs(
  { emptyDirs, emptyDirNames }: ClusterPod,
  { kind, template }: Owner,
  policy: EmptyDirPolicy = 'by-owner',
): boolean {
  if (emptyDirs === 0) return false;
  if (policy !== 'by-owner') return policy === 'stay';
  if (kind !== 'StatefulSet') return false;
  // Volumes that the template lacks were injected with a sidecar, and hold none of the application's data.
  return (
    !template?.isGiven ||
    readVolumes(template.at('spec')).some(
      (volume) => volume.kind === 'empty-dir' && (emptyDirNames?.includes(volume.name) ?? true),
    )
  );
}
