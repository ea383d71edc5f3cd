import type { LatencyPath } from '../snapshot/paths.ts';
import { byName } from '../snapshot/placement.ts';
import { refKey } from '../snapshot.ts';

/** A path's name in messages, which also identifies it. */
export function pathName({ workloads }: LatencyPath): string {
  return workloads.map((ref) => refKey(ref)).join(' -> ');
}

/** References written out, sorted by name. */
export function canonicalPaths({ paths = [] }: { paths?: LatencyPath[] | undefined }): LatencyPath[] {
  return paths
    .map(({ workloads, maxLatencyMicroseconds, reach }) => ({
      workloads: workloads.map((ref) => refKey(ref)),
      maxLatencyMicroseconds,
      ...(reach && { reach }),
    }))
    .sort((a, b) => byName(pathName(a), pathName(b)));
}
