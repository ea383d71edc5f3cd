import { mayArrive } from '../../../model/problem.ts';
import { sum } from '../../core/sum.ts';
import type { Task } from '../../core/task.ts';
import type { SelectionModel } from '../../selection/master.ts';
import { NodeChoice } from '../../selection/node-choice.ts';
import type { Supervisor } from './anneal.ts';
import { pick } from './index-set.ts';
import { netPrice } from './node-search.ts';
import { changeNodes } from './open-close.ts';
import type { Packing } from './packing.ts';

/** The overload that is left to the relief after the annealing, in mean replicas and as a share of all. */
const TOLERATED = { least: 2, share: 0.003 };
/** Earlier rounds say too little about the end. */
const FIRST_FORECAST = 4;
/** The forecast tends to be too high, so only this share of it gets new room. */
const OPENED_SHARE = 0.8;
/** Replicas of overloaded nodes by which a node to open is judged. */
const SAMPLE = 12;

/**
 * Extrapolates the overload of an annealing, and opens nodes for what would remain. After the annealing that is too
 * late, because it has evicted many replicas in vain.
 */
export class Forecast implements Supervisor {
  /** Whether the nodes that were lacking cost more than the cutoff allows. */
  isHopeless = false;
  readonly #packing: Packing;
  readonly #cutoff: number;
  readonly #model: SelectionModel;
  #last = Number.POSITIVE_INFINITY;

  constructor(packing: Packing, model: SelectionModel, cutoff: number) {
    this.#packing = packing;
    this.#cutoff = cutoff;
    this.#model = model;
  }

  *goesOn(round: number, rounds: number): Task<boolean> {
    const packing = this.#packing;
    const excess = packing.excess();
    const total = sum(excess);
    const decay = Math.min(1, total / this.#last);
    this.#last = total;
    if (total === 0) return false;
    let remaining = 1;
    for (let later = round; later < rounds; later++) remaining *= decay;
    const tolerated = Math.max(TOLERATED.least, TOLERATED.share * packing.replicas.count);
    if (round >= FIRST_FORECAST && remaining * total > tolerated) {
      yield* this.#openFor(excess.map((amount) => remaining * amount * OPENED_SHARE));
      this.#last = Number.POSITIVE_INFINITY;
    }
    // The moves only grow from here on.
    this.isHopeless = round >= FIRST_FORECAST && packing.value > this.#cutoff;
    return !this.isHopeless;
  }

  /** @param lacking in mean replicas, [resource] */
  *#openFor(lacking: Float64Array): Task<void> {
    const packing = this.#packing;
    const { problem, replicas, random, overloaded, visitors } = packing;
    const absorbed = (node: number, k: number): number =>
      Math.min(lacking[k], replicas.weight[k] * packing.free[node * lacking.length + k]);
    const choice = new NodeChoice(this.#model, [], (node) => packing.open.has(node));
    const candidates = (packing.options.focus ?? [...problem.price.keys()]).filter((n) => choice.mayOpen(n));
    while (sum(lacking) > TOLERATED.least / 2) {
      const culprits = overloaded.members.flatMap((node) => visitors[node]);
      if (culprits.length === 0) return;
      const sample = Array.from({ length: SAMPLE }, () => pick(random, culprits));
      let [best, most] = [-1, 0];
      for (const node of candidates.filter((n) => !packing.open.has(n))) {
        const worth =
          lacking.reduce((all, _, k) => all + absorbed(node, k), 0) / Math.max(1, netPrice(packing, node));
        if (worth <= most) continue;
        const share = sample.filter((one) => mayArrive(problem, replicas.group[one], node)).length / SAMPLE;
        if (worth * share > most) [best, most] = [node, worth * share];
      }
      packing.evaluations += 4 * candidates.length;
      if (best < 0) return;
      for (const k of lacking.keys()) lacking[k] -= absorbed(best, k);
      yield* changeNodes(packing, [best], []);
    }
  }
}
