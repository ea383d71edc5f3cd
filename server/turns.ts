/** Decides which tenant's work starts next: that of the tenant with the least running, and then with the oldest start. */
export class Turns {
  readonly #tenants = new Map<string, { running: number; lastStart: number }>();
  #starts = 0;

  /** Sorts the tenant whose turn it is first. */
  readonly compare = (a: string, b: string): number => {
    const [first, second] = [this.#stateOf(a), this.#stateOf(b)];
    return first.running - second.running || first.lastStart - second.lastStart;
  };

  /** @returns a function to call when the work has ended */
  begin(tenant: string): () => void {
    const state = this.#stateOf(tenant);
    this.#tenants.set(tenant, state);
    state.running++;
    state.lastStart = ++this.#starts;
    return () => void state.running--;
  }

  #stateOf(tenant: string): { running: number; lastStart: number } {
    return this.#tenants.get(tenant) ?? { running: 0, lastStart: 0 };
  }
}
