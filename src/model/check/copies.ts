import type { CarriedMove } from './facts.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';

/**
 * Replicas of a workload with the same initial and current location. The rule latency compares classes, so that
 * two large workloads make only a few pairs.
 */
export interface CopyClass {
  /** Location at the start of the plan. */
  readonly start: number;
  readonly now: number;
}

/** The moves of one slot, by workload. Only workloads of calls with a latency limit are listed. */
export type Movers = ReadonlyMap<number, readonly CarriedMove[]>;

export function moversOf({ callsOf }: IndexedSnapshot, carried: readonly CarriedMove[]): Movers {
  const movers = new Map<number, CarriedMove[]>();
  for (const move of carried) {
    if (callsOf[move.workload].length === 0) continue;
    const list = movers.get(move.workload);
    if (list) list.push(move);
    else movers.set(move.workload, [move]);
  }
  return movers;
}

/** The copies of one workload during or after a slot. No list has duplicates. */
export interface Present {
  readonly all: readonly CopyClass[];
  /** Copies of the replicas that move in the slot. */
  readonly moving: readonly CopyClass[];
  /** Copies that are alive throughout, so that a caller can rely on them. */
  readonly lasting: readonly CopyClass[];
}

/** Walks through the slots of a plan. */
export interface CopiesWalk {
  /** The old and new copies that may be alive during the next slot. */
  during(workload: number, movers: Movers): Present;
  carryOut(movers: Movers): void;
  /** The replicas after the slots applied so far. `movers` are those of the last one. */
  after(workload: number, movers: Movers): Present;
  /** The replicas after the slots applied so far. */
  placed(workload: number): readonly CopyClass[];
}

/** Replicas per class, keyed by start * locations + now; no zeros. */
type Tally = Map<number, number>;

export function walkCopies({ workloads, network: { of, locations } }: IndexedSnapshot): CopiesWalk {
  const placements = new Map<number, Tally>();
  const lists = new Map<number, CopyClass[]>();
  const add = (tally: Tally, start: number, now: number, count: number) => {
    const key = of[start] * locations + of[now];
    const sum = (tally.get(key) ?? 0) + count;
    if (sum > 0) tally.set(key, sum);
    else tally.delete(key);
  };
  const placement = (workload: number): Tally => {
    let tally = placements.get(workload);
    if (!tally) {
      tally = new Map();
      for (const { node, count } of workloads[workload].counts) add(tally, node, node, count);
      placements.set(workload, tally);
    }
    return tally;
  };
  const classes = (keys: Iterable<number>): CopyClass[] =>
    Array.from(keys, (key) => ({ start: Math.floor(key / locations), now: key % locations }));
  const placed = (workload: number): CopyClass[] => {
    const list = lists.get(workload) ?? classes(placement(workload).keys());
    lists.set(workload, list);
    return list;
  };
  return {
    during: (workload, movers) => {
      const moves = movers.get(workload);
      if (!moves) return { all: placed(workload), moving: [], lasting: placed(workload) };
      const resting: Tally = new Map(placement(workload));
      const moving: Tally = new Map();
      for (const { start, from, to, last } of moves) {
        add(moving, start, to, 1);
        if (!last) continue;
        add(resting, start, from, -1);
        add(moving, start, from, 1);
      }
      const all = new Set([...resting.keys(), ...moving.keys()]);
      return { all: classes(all), moving: classes(moving.keys()), lasting: classes(resting.keys()) };
    },
    carryOut: (movers) => {
      for (const [workload, moves] of movers) {
        const tally = placement(workload);
        for (const { start, from, to, last } of moves) {
          if (!last) continue;
          add(tally, start, from, -1);
          add(tally, start, to, 1);
        }
        lists.delete(workload);
      }
    },
    after: (workload, movers) => {
      const moving: Tally = new Map();
      for (const { start, to, last } of movers.get(workload) ?? []) if (last) add(moving, start, to, 1);
      return { all: placed(workload), moving: classes(moving.keys()), lasting: placed(workload) };
    },
    placed,
  };
}
