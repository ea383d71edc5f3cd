import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import type { CarriedMove } from './facts.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import type { LimitedPath } from './limited-paths.ts';
import { worstChains } from './worst-chain.ts';

/**
 * Rule path-latency: the total latency of every chain of replicas is at most the path's limit, or the longest
 * initial chain if that is more. The option `latencyIn` applies as for rule latency. A slot is checked only for
 * the paths with a workload that moves in it. Excess in microseconds, or `unknown`.
 */
export function pathLatency({
  indexed,
  options: { latencyIn },
  replay,
}: Pick<CheckContext, 'indexed' | 'replay'> & {
  options: Pick<CheckContext['options'], 'latencyIn'>;
}): Violation[] {
  const { paths } = indexed;
  if (paths.length === 0) return [];
  const places = new Places(indexed);
  const violations: Violation[] = [];
  const checkSlot = (slot: number, moved: ReadonlySet<number>, before?: ByWorkload, during?: ByWorkload) => {
    for (const path of paths) {
      if (!path.workloads.some((workload) => moved.has(workload))) continue;
      const after = path.workloads.map((workload) => places.of(workload));
      // A hop that chooses among the replicas does so either before their moves or after them.
      const earlier =
        before &&
        during &&
        path.workloads.map(
          (workload, step) =>
            (step === 0 || path.hops[step - 1] === 'all' ? during : before).get(workload) ?? after[step],
        );
      const excess = excessOf(indexed, path, after, earlier);
      if (excess > 0) violations.push(pathViolation(slot, path.subject, excess));
    }
  };

  const ever = new Set<number>();
  for (const [index, { carried }] of replay.entries()) {
    const moved = new Set(carried.map(({ workload }) => workload));
    for (const workload of moved) ever.add(workload);
    const current = (): ByWorkload | undefined =>
      latencyIn === 'copies'
        ? new Map(moved.values().map((workload) => [workload, places.of(workload)]))
        : undefined;
    const before = current();
    places.arrive(carried);
    const during = current();
    places.leave(carried);
    if (latencyIn !== 'end') checkSlot(index + 1, moved, before, during);
  }
  if (latencyIn === 'end') checkSlot(replay.length, ever);
  return violations;
}

type ByWorkload = ReadonlyMap<number, ReadonlySet<number>>;

function excessOf(
  { network }: IndexedSnapshot,
  path: LimitedPath,
  places: readonly ReadonlySet<number>[],
  earlier?: readonly ReadonlySet<number>[],
): number {
  const chains = worstChains(network, path.hops, places, path.starts, earlier);
  if (chains.isNewUnknown) return Number.POSITIVE_INFINITY;
  return Math.max(0, chains.longest - Math.max(path.limit, path.atStart.longest));
}

/** Locations with a copy of each workload, slot by slot. */
export class Places {
  readonly #indexed: IndexedSnapshot;
  /** Copies by location, [workload]. Built lazily. */
  readonly #copies = new Map<number, Map<number, number>>();

  constructor(indexed: IndexedSnapshot) {
    this.#indexed = indexed;
  }

  of(workload: number): ReadonlySet<number> {
    return new Set(this.#copiesOf(workload).keys());
  }

  /** Adds the new copies. */
  arrive(carried: readonly CarriedMove[]): void {
    for (const { workload, to } of carried) this.#add(workload, to, 1);
  }

  /** Removes the originals, and the copies that a later move of the slot superseded. */
  leave(carried: readonly CarriedMove[]): void {
    for (const { workload, from, to, last } of carried) this.#add(workload, last ? from : to, -1);
  }

  #add(workload: number, node: number, count: number): void {
    const copies = this.#copiesOf(workload);
    const location = this.#indexed.network.of[node];
    const sum = (copies.get(location) ?? 0) + count;
    if (sum > 0) copies.set(location, sum);
    else copies.delete(location);
  }

  #copiesOf(workload: number): Map<number, number> {
    let copies = this.#copies.get(workload);
    if (!copies) {
      copies = new Map();
      this.#copies.set(workload, copies);
      for (const { node, count } of this.#indexed.workloads[workload].counts)
        this.#add(workload, node, count);
    }
    return copies;
  }
}

/** Paths that exceed their stated limit before the plan. */
export function latePaths({ paths }: IndexedSnapshot): Violation[] {
  return paths.flatMap(({ subject, limit, atStart }) => {
    const excess = atStart.isUnknown ? Number.POSITIVE_INFINITY : atStart.longest - limit;
    return excess > 0 ? [pathViolation(0, subject, excess)] : [];
  });
}

/** Excess Infinity stands for unknown. */
function pathViolation(slot: number, subject: string, excess: number): Violation {
  const isUnknown = excess === Number.POSITIVE_INFINITY;
  const message = isUnknown
    ? `the latency along ${subject} is unknown`
    : `${subject} exceeds its end-to-end latency limit by ${excess} µs`;
  return { rule: 'path-latency', slot, subject, excess: isUnknown ? 'unknown' : String(excess), message };
}
