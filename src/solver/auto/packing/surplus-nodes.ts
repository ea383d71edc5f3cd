/** Chooses the nodes that a fleet can do without and still keep its margin for outages. That is a knapsack with one row for each margin. */
import type { Rng } from '../../core/rng.ts';
import type { Task } from '../../core/task.ts';
import type { MarginRow } from '../../reserve/outage-margin.ts';

/** Nodes that count alike in every row. */
interface Kind {
  /** [row] */
  readonly room: readonly number[];
  /** The largest gain first. */
  readonly nodes: readonly number[];
}

/** How many nodes of each kind go, and what that leaves. */
interface Choice {
  readonly counts: number[];
  readonly slacks: number[];
  gain: number;
}

/** Tries to improve the first choice, for each kind and for each chosen node, and at most. */
const TRIES = { perKind: 40, perNode: 4, most: 3000 };
/** A try puts back up to this many nodes, which lets several small ones give way to a large one. */
const MOST_PUT_BACK = 4;
/** A try varies the rank of each kind by up to this percentage. */
const NOISE = 50;
/** Rows of one kind that a work unit compares. */
const ROWS_PER_UNIT = 200;

/**
 * Takes nodes greedily, by their gain for the share of the slack that they use, so the places stay even. It then puts
 * back a few at a time and takes others.
 * @param slacks what the fleet has beyond each row
 * @param gainOf what the removal of a node saves, less its moves
 */
export function* surplusNodes(
  rows: readonly MarginRow[],
  slacks: readonly number[],
  candidates: readonly number[],
  gainOf: (node: number) => number,
  random: Rng,
): Task<number[]> {
  const sorted = candidates.toSorted((a, b) => gainOf(b) - gainOf(a) || a - b);
  const kinds = Array.from(
    Map.groupBy(sorted, (node) => rows.map(({ room }) => room[node]).join()).values(),
    (nodes): Kind => ({ room: rows.map(({ room }) => room[nodes[0]]), nodes }),
  );
  const change = (choice: Choice, at: number, count: 1 | -1): void => {
    const { room, nodes } = kinds[at];
    choice.gain += count * gainOf(nodes[choice.counts[at] + Math.min(0, count)]);
    choice.counts[at] += count;
    for (let row = 0; row < room.length; row++) choice.slacks[row] -= count * room[row];
  };
  function* fill(choice: Choice, weights: readonly number[]): Task<void> {
    for (;;) {
      const ranks = kinds.map(({ room, nodes }, at) => {
        const node = nodes[choice.counts[at]];
        return node === undefined ? 0 : (weights[at] * gainOf(node)) / shareUsed(room, choice.slacks);
      });
      yield (kinds.length * rows.length) / ROWS_PER_UNIT;
      const most = ranks.reduce((a, b) => Math.max(a, b), 0);
      if (most === 0) return;
      change(choice, ranks.indexOf(most), 1);
    }
  }
  let best: Choice = { counts: kinds.map(() => 0), slacks: [...slacks], gain: 0 };
  yield* fill(
    best,
    kinds.map(() => 1),
  );
  const chosen = (): number[] => kinds.flatMap(({ nodes }, at) => nodes.slice(0, best.counts[at]));
  const { length } = chosen();
  const tries = length < sorted.length ? TRIES.perKind * kinds.length + TRIES.perNode * length : 0;
  for (let left = Math.min(tries, TRIES.most); left > 0 && best.gain > 0; left--) {
    const choice = { counts: [...best.counts], slacks: [...best.slacks], gain: best.gain };
    for (let count = 1 + random.below(MOST_PUT_BACK); count > 0; count--) {
      const taken = [...kinds.keys()].filter((at) => choice.counts[at] > 0);
      if (taken.length > 0) change(choice, taken[random.below(taken.length)], -1);
    }
    yield* fill(
      choice,
      kinds.map(() => 100 + random.below(NOISE)),
    );
    if (choice.gain >= best.gain) best = choice;
  }
  return chosen();
}

/** The largest share of a row's slack that a node takes. Infinite if it takes more than there is. */
function shareUsed(room: readonly number[], slacks: readonly number[]): number {
  let most = Number.EPSILON;
  for (let row = 0; row < room.length; row++) {
    if (room[row] === 0) continue;
    if (room[row] > slacks[row]) return Number.POSITIVE_INFINITY;
    most = Math.max(most, room[row] / slacks[row]);
  }
  return most;
}
