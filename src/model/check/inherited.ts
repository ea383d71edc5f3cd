import { byName } from '../replicas/placement.ts';
import type { Violation } from '../violation.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import { latencyViolation, plainExcess } from './latency-excess.ts';
import { overCapacity } from './over-capacity.ts';
import { overloadedAtStart } from './overloaded.ts';
import { latePaths } from './path-latency.ts';
import { AT_PEAK } from './peak-usage.ts';

/**
 * Rules that are broken at the start, slot 0: nodes with more in use, or in use at peak, than allocatable, limited calls and paths
 * beyond their plain limit. No error; a plan may not make them worse.
 */
export function inheritedViolations(deployment: IndexedSnapshot): Violation[] {
  const { network, calls, workloads, use } = deployment;
  const over = overCapacity(deployment, use, use.keys(), {
    rule: 'node-capacity',
    slot: 0,
    verb: 'starts with',
  });
  const peaks = deployment.peaks;
  const overAtPeak = overCapacity({ ...deployment, ...peaks }, peaks.use, peaks.use.keys(), {
    rule: 'peak-usage',
    slot: 0,
    verb: 'starts with',
    measured: AT_PEAK,
  });
  const late = calls.flatMap((call): Violation[] => {
    const callers = new Set(workloads[call.from].counts.map(({ node }) => network.of[node]));
    const excess = plainExcess(network, call, callers, call.calleeStarts);
    return excess > 0 ? [latencyViolation(0, call.subject, excess)] : [];
  });
  const bySubject = (a: Violation, b: Violation) => byName(a.subject, b.subject);
  return [
    ...over.sort(bySubject),
    ...overAtPeak.sort(bySubject),
    ...late,
    ...latePaths(deployment),
    ...overloadedAtStart(deployment, 'bandwidth').sort(bySubject),
    ...overloadedAtStart(deployment, 'uplink-bandwidth').sort(bySubject),
  ];
}
