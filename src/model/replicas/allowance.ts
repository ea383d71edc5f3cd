/** Where a scenario of the reserve lacks room today, a plan may strand as many pods of each workload, and no more. */

/** The pods that a scenario may strand, by workload. */
export type Allowance = ReadonlyMap<number, number>;

interface OfWorkload {
  readonly workload: number;
}

export const NO_ALLOWANCE: Allowance = new Map();

export function countsByWorkload(pods: readonly OfWorkload[]): Allowance {
  const byWorkload = Map.groupBy(pods, ({ workload }) => workload);
  return new Map(Array.from(byWorkload, ([workload, { length }]) => [workload, length]));
}

/** For each workload, the most that any of these allows. */
export function largestAllowance(allowances: Iterable<Allowance>): Allowance {
  const largest = new Map<number, number>();
  for (const allowance of allowances)
    for (const [workload, count] of allowance)
      largest.set(workload, Math.max(count, largest.get(workload) ?? 0));
  return largest;
}

/** The pods that need room. */
export function beyondAllowance<Pod extends OfWorkload>(pods: Pod[], allowance = NO_ALLOWANCE): Pod[] {
  if (allowance.size === 0) return pods;
  const left = new Map(allowance);
  return pods.filter(({ workload }) => {
    const count = left.get(workload) ?? 0;
    left.set(workload, count - 1);
    return count <= 0;
  });
}

/** A node and its replicas, by workload. */
export type Hosting = readonly [node: number, replicas: ReadonlyMap<number, number>];

/**
 * Pairs emptied nodes with the new nodes that replace them. Each in turn takes the one with most replicas like its own,
 * so no allowance counts twice.
 * @param emptied with their replicas before the plan
 * @param opened with their replicas after it. The first wins a tie.
 * @returns by new node: the node that it replaces
 */
export function replacedNodes(emptied: readonly Hosting[], opened: readonly Hosting[]): Map<number, number> {
  const hostsOf = Map.groupBy(
    opened.flatMap(([, replicas], at) =>
      Array.from(replicas, ([workload, count]) => ({ at, workload, count })),
    ),
    ({ workload }) => workload,
  );
  const replaced = new Map<number, number>();
  for (const [old, replicas] of emptied) {
    const shared = opened.map(() => 0);
    for (const [workload, before] of replicas)
      for (const { at, count } of hostsOf.get(workload) ?? [])
        if (!replaced.has(opened[at][0])) shared[at] += Math.min(before, count);
    const most = shared.reduce((a, b) => Math.max(a, b), 0);
    if (most > 0) replaced.set(opened[shared.indexOf(most)][0], old);
  }
  return replaced;
}
