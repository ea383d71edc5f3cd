import { canonicalPaths, pathName } from '../../model/canonical/paths.ts';
import { countReplicas } from '../../model/replicas/placement.ts';
import { workloadKey } from '../../model/snapshot.ts';
import { counted } from '../../model/values/counted.ts';
import type { LiftRule } from '../lift-rule.ts';

/** Each subject is a path with an end-to-end latency limit. Lifting removes it. */
export const pathLatency: LiftRule = {
  rule: 'path-latency',
  subjects({ snapshot }) {
    const running = new Set(snapshot.workloads.filter((one) => countReplicas(one) > 0).map(workloadKey));
    return canonicalPaths(snapshot)
      .filter(({ workloads }) => workloads.every((key) => running.has(key)))
      .map(pathName);
  },
  lift({ snapshot, options }, subjects) {
    const paths = snapshot.paths?.filter((path) => !subjects.has(pathName(path)));
    return { snapshot: { ...snapshot, paths }, options };
  },
  words({ snapshot }, subject) {
    const limit = snapshot.paths?.find((path) => pathName(path) === subject)?.maxLatencyMicroseconds;
    return `the path ${subject} must stay within ${counted(limit ?? 0, 'microseconds')} from end to end`;
  },
};
