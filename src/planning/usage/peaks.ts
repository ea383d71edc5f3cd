import { formatUnits, resourceUnits } from '../../model/quantity.ts';
import type { PlacedReplica, Snapshot, Workload } from '../../model/snapshot.ts';
import { counted } from '../../model/values/counted.ts';
import type { Owner, UsageByOwner } from './by-owner.ts';
import { highest, peakOf, RESOURCES, type Reading, type Usage } from './readings.ts';

export const SECONDS_PER_DAY = 86_400;

/**
 * Gives each replica its highest usage, for the rule peak-usage.
 * @returns also a sentence about the evidence
 */
export function withUsage(
  snapshot: Snapshot,
  usage: UsageByOwner,
): { workloads: Workload[]; evidence: string } {
  const endedPeaks = new Map<Owner | undefined, Usage>(
    usage.all.map((owner) => [owner, peakOf(owner.ended)]),
  );
  const evidence: Reading[][] = [];
  const workloads = snapshot.workloads.map((workload) => {
    if (!Array.isArray(workload.replicas)) return workload;
    const { namespace = 'default' } = workload;
    const replicas = workload.replicas.map((replica) => {
      const own = usage.ofPod(namespace, replica.name);
      const owner = usage.ownerOf(namespace, replica.name);
      evidence.push(
        [...own, ...(owner?.ended.slice(0, 1) ?? [])].filter(
          (each) => Object.keys(peakOf([each])).length > 0,
        ),
      );
      return withPeak(workload, replica, highest([peakOf(own), endedPeaks.get(owner) ?? {}]));
    });
    return { ...workload, replicas };
  });
  const ended = usage.all.flatMap((owner) => owner.ended);
  return { workloads, evidence: evidenceText(evidence, ended) };
}

/** Usage below the request changes no plan. Leaving it out keeps the snapshot of a quiet cluster the same. */
function withPeak(workload: Workload, replica: PlacedReplica, peak: Usage): PlacedReplica {
  const above = RESOURCES.flatMap((resource) => {
    const used = peak[resource] ?? 0n;
    const isAbove = [workload.requests, replica.requests ?? workload.requests].some(
      (requests) => used > resourceUnits(resource, requests[resource] ?? 0),
    );
    return isAbove ? [[resource, formatUnits(resource, used)]] : [];
  });
  return above.length > 0 ? { ...replica, peak: Object.fromEntries(above) } : replica;
}

/** @param byReplica the readings that each replica has */
function evidenceText(byReplica: readonly (readonly Reading[])[], ended: readonly Reading[]): string {
  const measured = byReplica.filter(({ length }) => length > 0);
  if (measured.length === 0)
    return 'The usage samples match no pod, so all pods are planned by their requests.';
  const sampled = measured.filter((readings) => !readings.some(({ isHistory }) => isHistory));
  const most = sampled.reduce((count, { length }) => Math.max(count, length), 0);
  const samples = most > 1 ? `the highest of up to ${most} samples` : 'one sample, which may miss the peaks';
  const history = `peaks over ${spanText([...measured.flat(), ...ended])}`;
  const both = `${history}, and for ${sampled.length} of them from ${samples}`;
  const basis = sampled.length === 0 ? history : sampled.length === measured.length ? samples : both;
  const rest = measured.length < byReplica.length ? ' The others are planned by their requests.' : '';
  return `Usage is known for ${measured.length} of ${counted(byReplica.length, 'pods')}, from ${basis}.${rest}`;
}

function spanText(readings: readonly Reading[]): string {
  let [first, last] = [Number.POSITIVE_INFINITY, 0];
  for (const { history } of readings.flatMap(({ containers }) => containers))
    [first, last] = [Math.min(first, history?.from ?? first), Math.max(last, history?.to ?? last)];
  if (last < first) return 'a history of unknown length';
  const days = Math.round((last - first) / SECONDS_PER_DAY);
  return `up to ${days >= 2 ? `${days} days` : counted(Math.max(1, Math.round((last - first) / 3_600)), 'hours')}`;
}
