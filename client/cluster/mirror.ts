import { setTimeout as sleep } from 'node:timers/promises';
import type { ObjectMeta } from 'kubernetes-types/meta/v1';
import { ApiError } from './api-error.ts';
import type { Kube, WatchEvent } from './kube.ts';

interface Stored {
  readonly metadata?: ObjectMeta;
}

const PAUSE_MS = 500;

/**
 * A cache of one kind, kept current by a watch that starts at a list's resource version. The results of our own
 * writes go in by `put`, so that no decision uses a state that we have already changed.
 */
export class Mirror<T extends Stored> {
  readonly #path: string;
  #objects = new Map<string, T>();
  #version: string;
  /** The answer to a write can arrive after the watch has reported the object's deletion. */
  readonly #deleted = new Set<string>();
  readonly #listeners = new Set<(object: T) => void>();

  /** @param version of the list that the objects are from */
  constructor(path: string, objects: readonly T[], version: string) {
    this.#path = path;
    this.#version = version;
    for (const object of objects) this.#objects.set(uidOf(object), object);
  }

  get all(): Iterable<T> {
    return this.#objects.values();
  }

  get(uid: string): T | undefined {
    return this.#objects.get(uid);
  }

  /** @param listener called with each created, changed or deleted object @returns a function that unsubscribes */
  onChange(listener: (object: T) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Ignores an object older than the cached one. Resource versions of a kind increase (KEP-5504). */
  put(object: T): void {
    if (this.#deleted.has(uidOf(object))) return;
    const known = this.#objects.get(uidOf(object));
    if (known !== undefined && versionOf(known) > versionOf(object)) return;
    this.#objects.set(uidOf(object), object);
    this.#tell(object);
  }

  /** Watches until the signal. A stream ends every few minutes, and is resumed at its last version. */
  async follow(kube: Kube, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        for await (const event of kube.watch(this.#path, this.#version, signal)) this.#take(event);
      } catch (error) {
        if (signal.aborted) return;
        if (error instanceof ApiError && error.status === 410)
          await this.#relist(kube).catch(() => undefined);
        await sleep(PAUSE_MS);
      }
    }
  }

  #take({ type, object }: WatchEvent): void {
    if (type === 'ERROR') throw expired(object);
    this.#version = (object as T).metadata?.resourceVersion ?? this.#version;
    if (type === 'DELETED') this.#remove(object as T);
    else if (type !== 'BOOKMARK') this.put(object as T);
  }

  /** Lists again after 410 Gone, when the server no longer has the events since our version. */
  async #relist(kube: Kube): Promise<void> {
    const { metadata, items } = await kube.get<{ metadata: { resourceVersion: string }; items: T[] }>(
      this.#path,
    );
    const before = this.#objects;
    this.#objects = new Map(items.map((item) => [uidOf(item), item]));
    this.#version = metadata.resourceVersion;
    for (const object of [...before.values(), ...items]) this.#tell(object);
  }

  #remove(object: T): void {
    this.#objects.delete(uidOf(object));
    this.#deleted.add(uidOf(object));
    this.#tell(object);
  }

  #tell(object: T): void {
    for (const listener of this.#listeners) listener(object);
  }
}

function uidOf({ metadata }: Stored): string {
  return metadata?.uid ?? '';
}

function versionOf({ metadata }: Stored): bigint {
  return BigInt(metadata?.resourceVersion ?? 0);
}

function expired(status: unknown): ApiError {
  const {
    code = 0,
    reason = '',
    message = '',
  } = status as { code?: number; reason?: string; message?: string };
  return new ApiError(code, reason, message);
}
