import { type Candidate, nodesForPending, type PendingLoad, typesForPending } from './shortlist.ts';

const MOST_NAMED = 5;

/** Finds the prices that a user must state before pending pods can get a node. */
export class UnpricedTypes {
  readonly #served = new Set<PendingLoad>();
  readonly #needed = new Map<PendingLoad, string>();

  /** Records the candidates of one site. The unpriced ones are ranked by their flat rates. */
  add(
    loads: readonly PendingLoad[],
    offered: readonly Candidate[],
    unpriced: readonly (Candidate & { type: { name: string } })[],
  ): void {
    for (const load of loads) {
      if (offered.some((each) => nodesForPending(load, each) < Infinity)) this.#served.add(load);
      if (this.#served.has(load) || this.#needed.has(load)) continue;
      const [best] = typesForPending(unpriced, [load]);
      if (best) this.#needed.set(load, best.type.name);
    }
  }

  note(): string | undefined {
    const types = new Set([...this.#needed].flatMap(([load, type]) => (this.#served.has(load) ? [] : type)));
    if (types.size === 0) return undefined;
    const rest = types.size > MOST_NAMED ? ` and ${types.size - MOST_NAMED} more` : '';
    return `Some pending pods fit no type with a price. State the price of ${[...types].slice(0, MOST_NAMED).join(', ')}${rest}.`;
  }
}
