import { mayArrive } from '../../model/problem.ts';
import { Meter, type Task } from '../pipeline/task.ts';
import type { Fleet } from '../selection/fleet.ts';
import { activity, type Inequality } from '../selection/inequality.ts';
import type { LossCase } from '../selection/reserve-cuts.ts';
import type { Annealing } from './anneal.ts';
import { pick } from './index-set.ts';
import { changeNodes, sendHome } from './open-close.ts';
import type { Packing } from './packing.ts';

const MOST_REPAIRS = 60;
/** One node is opened for so many overloaded ones. */
const OVERLOADED_PER_OPENING = 12;
/** Exchanges to relieve one overloaded node. */
const EXCHANGES_PER_OVERLOAD = 600;
/** Draws for a change of nodes that pays and satisfies the cuts. */
const DRAWS = 300;

/**
 * Opens nodes until none is overloaded.
 * @returns whether that succeeded at a value below the cutoff
 */
export function* removeOverload(packing: Packing, annealing: Annealing, cutoff: number): Task<boolean> {
  const { members } = packing.overloaded;
  for (let round = 0; members.length > 0 && round < MOST_REPAIRS && packing.value < cutoff; round++) {
    const openings = Math.ceil(members.length / Math.max(1, OVERLOADED_PER_OPENING - round));
    for (let n = 0; n < openings && members.length > 0; n++)
      yield* unload(packing, pick(packing.random, members));
    yield* annealing.relieve(EXCHANGES_PER_OVERLOAD * members.length + 10 * packing.open.members.length);
    packing.commit();
  }
  return members.length === 0;
}

/** Moves a replica that overloads the node to the cheapest closed node with room for it, or home. */
function* unload(packing: Packing, node: number): Task<void> {
  const { problem, replicas, free } = packing;
  const { amounts, moved, weight } = replicas;
  const culprits = packing.visitors[node].filter((replica) =>
    weight.some((_, k) => free[node * weight.length + k] < 0 && amounts[moved[replica] + k] > 0),
  );
  const replica = pick(packing.random, culprits);
  const home = replicas.home[replica];
  const fits = (other: number): boolean =>
    weight.every(
      (_, k) =>
        amounts[moved[replica] + k] <=
        problem.capacity[other * weight.length + k] - problem.use[other * weight.length + k],
    );
  let best = home;
  for (let other = 0; other < problem.nodes; other++) {
    if (packing.open.has(other) || !mayArrive(problem, replicas.group[replica], other)) continue;
    if ((packing.open.has(best) || netPrice(packing, other) < netPrice(packing, best)) && fits(other))
      best = other;
  }
  packing.evaluations += problem.nodes;
  if (best !== home && packing.tryMove(replica, best)) yield* changeNodes(packing, [best], []);
  else yield* keepHome(packing, [replica]);
}

/** Sends replicas home and opens the nodes that this takes. */
export function* keepHome(packing: Packing, replicas: readonly number[]): Task<void> {
  const returned = replicas.flatMap((replica) => sendHome(packing, replica));
  const homes = new Set(replicas.map((replica) => packing.node[replica]));
  yield* changeNodes(
    packing,
    [...homes].filter((node) => !packing.open.has(node)),
    [],
    returned,
  );
}

/** A node's price less the moves that keeping it spares. */
function netPrice({ problem, replicas, options }: Packing, node: number): number {
  return problem.price[node] - options.alpha * replicas.residents[node].length;
}

/** Local search over nodes: closes one or two, opens up to two that cost less, and keeps the change if it can be packed. */
export function* improveNodes(
  packing: Packing,
  annealing: Annealing,
  fleet: Fleet,
  inequalities: readonly Inequality[],
  work: number,
  lossCases: readonly LossCase[] = [],
): Task<void> {
  const cuts = inequalities.filter(({ moves, slots }) => moves + slots === 0);
  for (const node of [...packing.open.members])
    packing.setOpen(
      node,
      packing.hosted[node] > 0 || packing.problem.price[node] === 0 || packing.heldBack.has(node),
    );
  const point = [...countsOf(fleet, (node) => packing.open.has(node)), 0, 0];
  const slacks = cuts.map((cut) => activity(cut, point) - cut.least);
  const total = (nodes: readonly number[], { nodes: row }: Inequality): number =>
    nodes.reduce((sum, node) => sum + row[fleet.columnOf[node]], 0);
  // A larger node would need a larger reserve.
  const tooLarge = new Set(lossCases.findLast(({ unused }) => unused.every((c) => point[c] === 0))?.unused);
  const isPossible = ({ opened, closed }: Change): boolean =>
    opened.every((node) => !tooLarge.has(fleet.columnOf[node])) &&
    cuts.every((cut, i) => slacks[i] + total(opened, cut) >= total(closed, cut));
  const meter = new Meter();
  // Each success earns some of the work back, so the search lasts while it pays.
  for (let until = work; meter.spent < Math.min(until, 4 * work); ) {
    const change = drawChange(packing, fleet, isPossible);
    if (!change) return;
    if (!(yield* meter.run(tryChange(packing, annealing, change)))) continue;
    for (const [i, cut] of cuts.entries()) slacks[i] += total(change.opened, cut) - total(change.closed, cut);
    until = Math.max(until, meter.spent + work / 2);
  }
}

/** Nodes of each column that pass a test. */
export function countsOf({ columns }: Fleet, isCounted: (node: number) => boolean): number[] {
  return columns.map(({ nodes }) => nodes.filter(isCounted).length);
}

interface Change {
  readonly opened: readonly number[];
  readonly closed: readonly number[];
}

function drawChange(
  packing: Packing,
  { columns, columnOf }: Fleet,
  isPossible: (change: Change) => boolean,
): Change | undefined {
  const { random, open } = packing;
  const drawSome = (count: number, draw: () => number | undefined): number[] => {
    const nodes: number[] = [];
    for (let n = 0; n < 8 && nodes.length < count; n++) {
      const node = draw();
      if (node !== undefined && !nodes.includes(node)) nodes.push(node);
    }
    return nodes;
  };
  const price = (nodes: number[]): number => nodes.reduce((sum, node) => sum + netPrice(packing, node), 0);
  for (let draw = 0; draw < Math.min(DRAWS, 10 * columns.length); draw++) {
    packing.evaluations += 30;
    const closed = drawSome(random.below(4) === 0 ? 2 : 1, () => {
      const [one, other] = [pick(random, open.members), pick(random, open.members)];
      const node = packing.hosted[one] <= packing.hosted[other] || draw % 2 ? one : other;
      return packing.heldBack.has(node) || (columns[columnOf[node]]?.least ?? 1) > 0 ? undefined : node;
    });
    const opened = drawSome(random.below(3), () =>
      columns[random.below(columns.length)].nodes.find((node) => !open.has(node)),
    );
    if (price(opened) < price(closed) && isPossible({ opened, closed })) return { opened, closed };
  }
  return undefined;
}

function* tryChange(packing: Packing, annealing: Annealing, { opened, closed }: Change): Task<boolean> {
  const before = packing.value;
  packing.commit();
  const held = yield* changeNodes(packing, opened, closed);
  const isPacked =
    held.length === 0 &&
    (yield* annealing.relieve(EXCHANGES_PER_OVERLOAD * packing.overloaded.members.length));
  const isBetter = isPacked && packing.value < before;
  if (!isBetter) packing.rollBack(0);
  yield 5 + packing.takeWork();
  return isBetter;
}
