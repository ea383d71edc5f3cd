/** Shares a host's memory among the requests in progress. `docs/design/admission.md` explains the rules. */
import type { Reservation } from './load.ts';

/** Waiters poll, because on Cloudflare a request must not await another's promise. */
const POLL_MS = 25;
/** A request waits 50 seconds for memory. Proxies commonly give up after 60. */
const MAX_POLLS = 2_000;
const HEARTBEAT_MS = 1_000;
/** A holder without a heartbeat in this many polls is dead. Cloudflare ends an invocation without running `finally`. */
const POLLS_UNTIL_DEAD = 200;

interface Holder {
  tenant: string;
  held: number;
  /** More than `held` while the holder waits. */
  wanted: number;
  heartbeats: number;
}

export class Admission {
  /** In the order of their first reservation. */
  readonly #holders = new Set<Holder>();
  readonly #budget: number;

  /** @param budget the bytes that all requests but the largest may hold together */
  constructor(budget: number) {
    this.#budget = budget;
  }

  /**
   * Runs work with a reservation, which ends with it.
   * @param signal ends a wait for memory
   */
  async run<Result>(
    work: (reservation: Reservation) => Result | Promise<Result>,
    signal?: AbortSignal,
  ): Promise<Result> {
    const holder: Holder = { tenant: '', held: 0, wanted: 0, heartbeats: 0 };
    let heartbeat: ReturnType<typeof setInterval> | undefined;
    let hasEnded = false;
    const resize: Reservation['resize'] = async (tenant, bytes, need) => {
      if (hasEnded || (need === 'optional' && bytes > holder.held && !this.#isPlentiful(bytes - holder.held)))
        return false;
      heartbeat ??= setInterval(() => holder.heartbeats++, HEARTBEAT_MS);
      // The work of a terminated thread never ends, and must not keep a stopped Node server alive.
      Object(heartbeat).unref?.();
      this.#holders.add(Object.assign(holder, { tenant, wanted: bytes }));
      if (bytes < holder.held || need !== 'required') holder.held = bytes;
      this.#grant();
      return this.#wait(holder, () => hasEnded || signal?.aborted === true);
    };
    try {
      return await work({ resize });
    } finally {
      hasEnded = true;
      if (heartbeat !== undefined) clearInterval(heartbeat);
      if (this.#holders.delete(holder)) this.#grant();
    }
  }

  /** Whether all requests, with these further bytes, hold at most a quarter of the budget. */
  #isPlentiful(bytes: number): boolean {
    return this.#holders.values().reduce((sum, { wanted }) => sum + wanted, bytes) <= this.#budget / 4;
  }

  async #wait(holder: Holder, hasLeft: () => boolean): Promise<boolean> {
    let seen = new Map<Holder, number>();
    for (let polls = 0; holder.wanted > holder.held; polls++) {
      if (polls === MAX_POLLS || hasLeft()) {
        // A refused request frees its memory at once, so that the others need not be refused too.
        this.#holders.delete(Object.assign(holder, { held: 0, wanted: 0 }));
        this.#grant();
        return false;
      }
      if (polls % POLLS_UNTIL_DEAD === 0) seen = this.#dropDead(seen);
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    return true;
  }

  /** @param seen each holder's heartbeats at the last call @returns the same for the next call */
  #dropDead(seen: ReadonlyMap<Holder, number>): Map<Holder, number> {
    for (const [holder, heartbeats] of seen)
      if (holder.heartbeats === heartbeats) this.#holders.delete(holder);
    this.#grant();
    return new Map(this.#holders.values().map((holder) => [holder, holder.heartbeats]));
  }

  /** Serves the tenant that holds the least first, and each tenant's requests in their order. */
  #grant(): void {
    for (;;) {
      const all = [...this.#holders];
      const heldBy = new Map<string, number>();
      for (const { tenant, held } of all) heldBy.set(tenant, (heldBy.get(tenant) ?? 0) + held);
      const next = all
        .filter(({ held, wanted }) => wanted > held)
        .sort((a, b) => (heldBy.get(a.tenant) ?? 0) - (heldBy.get(b.tenant) ?? 0))
        .find((holder) => this.#fits(holder, all));
      if (!next) return;
      next.held = next.wanted;
    }
  }

  /** The largest holder may always grow, so requests that are each half read cannot block each other. */
  #fits(holder: Holder, all: readonly Holder[]): boolean {
    if (holder.held > 0 && all.every(({ held }) => held <= holder.held)) return true;
    const besidesLargest = (some: readonly Holder[]): number => {
      const sizes = some.map((each) => (each === holder ? each.wanted : each.held));
      return sizes.reduce((sum, size) => sum + size, 0) - Math.max(...sizes);
    };
    const ownLine = all.slice(0, all.indexOf(holder) + 1).filter(({ tenant }) => tenant === holder.tenant);
    return besidesLargest(all) <= this.#budget && besidesLargest(ownLine) <= this.#budget / 2;
  }
}
