import type { ClusterPod } from '../pods/pod.ts';
import { readVolumes } from '../volumes/volumes.ts';
import type { Owner } from '../workloads/owners.ts';

/** What becomes of pods with something in an emptyDir on disk, which a move loses. */
export const EMPTY_DIR_POLICIES = ['by-owner', 'move', 'stay'] as const;
export type EmptyDirPolicy = (typeof EMPTY_DIR_POLICIES)[number];

/** By default a StatefulSet is taken to need what it keeps, and nobody else. */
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
      (volume) => volume.kind === 'empty-dir' && emptyDirNames.includes(volume.name),
    )
  );
}
