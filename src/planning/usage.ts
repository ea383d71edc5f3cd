import { ReadError } from '../input/read-error.ts';
import { type JsonRecord, recordAt, recordsIn } from '../input/record.ts';
import { formatDecimal } from '../model/decimal.ts';
import { formatUnits, NANO_EXPONENT, parseQuantity, resourceUnits } from '../model/quantity.ts';
import type { ObservedPeak } from '../model/replicas/observed-peak.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { counted } from '../model/values/counted.ts';

const RESOURCES = ['cpu', 'memory'];

/**
 * Gives each replica the highest usage among its samples, for the rule peak-usage.
 * @param samples PodMetrics. One without a namespace counts for every pod of its name.
 * @returns also a sentence about the evidence, if there are samples
 * @throws ReadError
 */
export function withUsage(
  snapshot: Snapshot,
  samples: readonly JsonRecord[],
): { snapshot: Snapshot; evidence?: string } {
  if (samples.length === 0) return { snapshot };
  const byPod = Map.groupBy(samples, keyOf);
  const counts: number[] = [];
  const workloads = snapshot.workloads.map((workload) => {
    if (!Array.isArray(workload.replicas)) return workload;
    const replicas = workload.replicas.map((replica) => {
      const own = [workload.namespace ?? 'default', ''].flatMap(
        (namespace) => byPod.get(`${namespace}/${replica.name}`) ?? [],
      );
      counts.push(own.length);
      return own.length > 0 ? { ...replica, peak: peakOf(own) } : replica;
    });
    return { ...workload, replicas };
  });
  const measured = counts.filter((count) => count > 0);
  const most = measured.reduce((a, b) => Math.max(a, b), 0);
  const basis = most > 1 ? `the highest of up to ${most} samples` : 'one sample, which may miss the peaks';
  const rest = measured.length < counts.length ? ' The others are planned by their requests.' : '';
  return {
    snapshot: { ...snapshot, workloads },
    evidence:
      measured.length === 0
        ? 'The usage samples match no pod, so all pods are planned by their requests.'
        : `Usage is known for ${measured.length} of ${counted(counts.length, 'pods')}, from ${basis}.${rest}`,
  };
}

function keyOf(sample: JsonRecord): string {
  const { namespace = '', name } = recordAt(sample, 'metadata');
  return `${namespace}/${name}`;
}

function peakOf(samples: readonly JsonRecord[]): ObservedPeak {
  return Object.fromEntries(
    RESOURCES.map((resource) => {
      const [highest] = samples.map((sample) => totalOf(sample, resource)).sort((a, b) => Number(b - a));
      return [
        resource,
        formatUnits(resource, resourceUnits(resource, formatDecimal(highest, NANO_EXPONENT))),
      ];
    }),
  );
}

/** The sum over a pod's containers, in billionths. */
function totalOf(sample: JsonRecord, resource: string): bigint {
  return recordsIn(sample['containers']).reduce((sum, container) => {
    const amount = parseQuantity(String(recordAt(container, 'usage')[resource]));
    if (amount === null || amount < 0n)
      throw new ReadError(`PodMetrics ${keyOf(sample).slice(0, 300)}: usage.${resource} is not a quantity`);
    return sum + amount;
  }, 0n);
}
