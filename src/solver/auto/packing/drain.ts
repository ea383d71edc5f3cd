import type { Task } from '../../core/task.ts';
import type { Packing } from './packing.ts';

/** Nodes with room that the rules may refuse for one replica, before its node is given up. */
const MOST_REFUSALS = 400;

/**
 * The greedy drain. It visits each node once, lowest load per price first, and empties it if that pays and its replicas,
 * largest first, each fit on the fullest node that stays. It makes no room and opens no node that has a price.
 */
export function* drain(packing: Packing): Task<void> {
  const { problem, replicas, open, hosted, stayers, visitors } = packing;
  for (let node = 0; node < problem.nodes; node++)
    if (problem.price[node] === 0 && problem.open[node]) packing.setOpen(node, true);
  const targets = new ByFreeCapacity(packing);
  const loadPerPrice = problem.price.map(
    (price, node) =>
      [...stayers[node], ...visitors[node]].reduce((sum, replica) => sum + replicas.load[replica], 0) / price,
  );
  const sources = open.members.filter((node) => problem.price[node] > 0);
  const floors = problem.floors.map(({ nodes, least }) => ({
    nodes: new Set(nodes),
    surplus: nodes.filter((node) => hosted[node] > 0).length - least,
  }));
  for (const node of sources.sort((a, b) => loadPerPrice[a] - loadPerPrice[b] || a - b)) {
    const leaving = [...stayers[node], ...visitors[node]];
    const own = floors.filter(({ nodes }) => nodes.has(node));
    if (leaving.length < hosted[node] || own.some(({ surplus }) => surplus <= 0)) continue;
    if (tryEmpty(packing, targets, node, leaving)) for (const floor of own) floor.surplus -= 1;
    yield 2 + packing.takeWork();
  }
  packing.commit();
}

function tryEmpty(packing: Packing, targets: ByFreeCapacity, node: number, leaving: number[]): boolean {
  const { load } = packing.replicas;
  const before = packing.value;
  const filled = new Set([node]);
  packing.commit();
  packing.setOpen(node, false);
  targets.update(node);
  const isEmptied = leaving
    .sort((a, b) => load[b] - load[a] || a - b)
    .every((replica) => {
      const target = targets.moveToFullest(replica);
      return target !== undefined && filled.add(target);
    });
  if (isEmptied && packing.value < before) return true;
  packing.rollBack(0);
  for (const target of filled) targets.update(target);
  return false;
}

/** The open nodes, the fullest first. */
class ByFreeCapacity {
  readonly #packing: Packing;
  readonly #nodes: number[];
  /** Free capacity in units of `Replicas.load`, [node]. */
  readonly #free: Float64Array;

  constructor(packing: Packing) {
    this.#packing = packing;
    this.#free = packing.problem.price.map((_, node) => this.#freeOn(node));
    this.#nodes = packing.open.members.toSorted((a, b) => this.#free[a] - this.#free[b] || a - b);
  }

  /** @returns the node that took the replica */
  moveToFullest(replica: number): number | undefined {
    const packing = this.#packing;
    const { amounts, moved, load } = packing.replicas;
    const { free, problem } = packing;
    const { resources } = problem;
    const nodes = this.#nodes;
    const row = moved[replica];
    const first = this.#positionOf(load[replica] * (1 - 1e-9));
    let [at, refusals, taker] = [first, 0, -1];
    for (; at < nodes.length && taker < 0 && refusals < MOST_REFUSALS; at++) {
      let k = 0;
      while (k < resources && amounts[row + k] <= free[nodes[at] * resources + k]) k++;
      if (k < resources || !packing.admits(replica, nodes[at])) continue;
      if (packing.tryMove(replica, nodes[at])) taker = nodes[at];
      else refusals += 1;
    }
    packing.evaluations += (at - first) / 4;
    if (taker < 0) return undefined;
    this.update(taker);
    return taker;
  }

  /** Call after a node was opened, closed or changed. */
  update(node: number): void {
    const at = this.#nodes.indexOf(node, this.#positionOf(this.#free[node]));
    if (at >= 0) this.#nodes.splice(at, 1);
    this.#free[node] = this.#freeOn(node);
    if (this.#packing.open.has(node)) this.#nodes.splice(this.#positionOf(this.#free[node]), 0, node);
    this.#packing.evaluations += 10 + this.#nodes.length / 200;
  }

  /** The position of the first node with at least this much free capacity. */
  #positionOf(free: number): number {
    let [low, high] = [0, this.#nodes.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#free[this.#nodes[middle]] < free) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #freeOn(node: number): number {
    const { free, replicas } = this.#packing;
    const { scarcity } = replicas;
    return scarcity.reduce((sum, each, k) => sum + each * Math.max(0, free[node * scarcity.length + k]), 0);
  }
}
