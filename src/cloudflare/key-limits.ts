import type { RateLimit } from '../api/service.ts';

const WINDOW_SECONDS = 60;

/** A solve that never reported its end expires after Cloudflare's largest CPU limit. */
const MAX_SOLVE_MS = 300_000;

/** A Durable Object's storage, or a Map. */
export interface LimitStorage {
  get(name: string): unknown;
  put(name: string, value: unknown): void;
}

/** Counts the requests of one key in fixed windows, and its running synchronous solves. */
export class KeyLimits {
  readonly #storage: LimitStorage;

  constructor(storage: LimitStorage) {
    this.#storage = storage;
  }

  take(limit: number): RateLimit {
    const now = Date.now() / 1000;
    const window = Math.floor(now / WINDOW_SECONDS);
    const last = this.#storage.get('requests') as { window: number; taken: number } | undefined;
    const taken = (last?.window === window ? last.taken : 0) + 1;
    // Rejected requests cost no write.
    if (taken <= limit) this.#storage.put('requests', { window, taken });
    return {
      limit,
      windowSeconds: WINDOW_SECONDS,
      remaining: limit - taken,
      resetSeconds: Math.ceil((window + 1) * WINDOW_SECONDS - now),
    };
  }

  /** @returns whether the key may start another solve */
  begin(request: string, most: number): boolean {
    const running = this.#running();
    if (running.length >= most) return false;
    this.#storage.put('solves', [...running, { request, until: Date.now() + MAX_SOLVE_MS }]);
    return true;
  }

  end(request: string): void {
    this.#storage.put(
      'solves',
      this.#running().filter((solve) => solve.request !== request),
    );
  }

  #running() {
    const solves = (this.#storage.get('solves') ?? []) as { request: string; until: number }[];
    return solves.filter(({ until }) => until > Date.now());
  }
}
