import { DurableObject } from 'cloudflare:workers';
import type { RateLimit } from '../api/service.ts';
import { KeyLimits } from './key-limits.ts';

/** The limits of one key, shared by all locations. They are stored, because an object loses its memory after ten idle seconds. */
export class Limiter extends DurableObject {
  readonly #limits = new KeyLimits(this.ctx.storage.kv);

  take(limit: number): RateLimit {
    return this.#limits.take(limit);
  }

  begin(request: string, most: number): boolean {
    return this.#limits.begin(request, most);
  }

  end(request: string): void {
    this.#limits.end(request);
  }
}
