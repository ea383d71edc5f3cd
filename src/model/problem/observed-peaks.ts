import { maxBigint } from '../decimal.ts';
import { peakedResources, peakOf } from '../replicas/peaks.ts';
import type { Variant } from '../replicas/variants.ts';
import type { Groups, RunningWorkload } from './groups.ts';
import { requestUnits } from './request-units.ts';

/** No resource of a snapshot has a colon in its name. */
const PREFIX = 'peak:';

/** The resource of the snapshot that a resource of the problem is about. */
export function observedResource(name: string): string {
  return name.startsWith(PREFIX) ? name.slice(PREFIX.length) : name;
}

/** How the problem names what replicas use of a resource at peak. */
export function peakName(resource: string): string {
  return PREFIX + resource;
}

/** Rule peak-usage as a resource: a replica takes its observed peak, or what it requests where that is more. */
export interface PeakResource {
  /** The resource's name in the snapshot. */
  resource: string;
  /** The amount of an arriving replica, which is the highest in its workload, [workload]. */
  arriving: bigint[];
  /** The amount of a replica on its original node, [group]. */
  running: bigint[];
}

export function peakResources(
  running: readonly RunningWorkload[],
  { groupWorkload }: Groups,
  variants: readonly (Variant | undefined)[],
): PeakResource[] {
  return peakedResources(running.map(({ workload }) => workload)).map((resource) => {
    const arriving = running.map(({ workload }) => requestUnits(workload, resource));
    const taken = Array.from(groupWorkload, (w, group) => {
      const { workload } = running[w];
      const variant = variants[group] ?? {};
      const requested = requestUnits({ requests: variant.requests ?? workload.requests }, resource);
      const peak = peakOf(workload, variant, resource);
      arriving[w] = maxBigint(arriving[w], peak);
      return maxBigint(requested, peak);
    });
    return { resource, arriving, running: taken };
  });
}
