/** The agent's copy of the cluster. Watches keep it current, so that a cycle or a batch need not list everything again. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kind } from '../../src/kubernetes/input/kinds.ts';
import { Counter } from '../../src/network/metrics.ts';
import { ApiError } from './api-error.ts';
import type { Kube } from './kube.ts';
import { Mirror } from './mirror.ts';
import { type Item, kept, type Listed, listKind, listPath } from './resources.ts';

export const WATCH_FAILURES = new Counter(
  'restow_watch_failures_total',
  'Number of watches of the cluster cache that failed or were refused. A list replaces each.',
  [{}],
);

/** Listing this many objects is quicker than waiting for a bookmark. */
const FEW = 100;
const PAUSE_MS = 500;

/** By cluster, because a run has a client of its own. */
const watched = new Map<string, (kind: Kind) => Promise<Listed>>();

/** Until the signal, `currentObjects` answers for this cluster from watches. Each starts when its kind is first read. */
export function watchCluster(kube: Kube, signal: AbortSignal, warn: (text: string) => void): void {
  const caches = new Map<Kind, KindCache>();
  const failing = new Set<Kind>();
  const onWatch = (kind: Kind, error?: Error): void => {
    if (error === undefined) return void failing.delete(kind);
    WATCH_FAILURES.add();
    const isForbidden = error instanceof ApiError && error.status === 403;
    const advice = isForbidden ? ' Upgrade the chart, or run `restow install` again, to get the role.' : '';
    // An outage or an old role fails all kinds at once.
    if (failing.size === 0)
      warn(`Cannot watch ${kind}s, so they are listed instead: ${error.message}.${advice}`);
    failing.add(kind);
  };
  if (signal.aborted) return;
  signal.addEventListener('abort', () => watched.delete(kube.title));
  watched.set(kube.title, (kind) => {
    const cache = caches.get(kind) ?? new KindCache(kube, kind, signal, (error) => onWatch(kind, error));
    caches.set(kind, cache);
    return cache.read();
  });
}

/** All objects of a kind, no older than this call. @throws ApiError rather than return an outdated list */
export function currentObjects(kube: Kube, kind: Kind): Promise<Listed> {
  return watched.get(kube.title)?.(kind) ?? listKind(kube, kind);
}

class KindCache {
  readonly #kube: Kube;
  readonly #kind: Kind;
  readonly #signal: AbortSignal;
  readonly #onWatch: (error?: Error) => void;
  /** Undefined while only a list can bring the objects up to date. */
  #mirror: Mirror<Item> | undefined;
  #watch: AbortController | undefined;
  #reads: Promise<unknown> = Promise.resolve();

  /** @param onWatch called with the error of a watch, and without one when a watch works */
  constructor(kube: Kube, kind: Kind, signal: AbortSignal, onWatch: (error?: Error) => void) {
    this.#kube = kube;
    this.#kind = kind;
    this.#signal = signal;
    this.#onWatch = onWatch;
  }

  read(): Promise<Listed> {
    const read = this.#reads.then(async () => {
      const mirror = (await this.#caughtUp()) ?? (await this.#listed());
      if (this.#watch === undefined) this.#follow(mirror);
      return { items: [...mirror.all], resourceVersion: mirror.version };
    });
    this.#reads = read.then(
      () => undefined,
      () => undefined,
    );
    return read;
  }

  /** A silent watch may be dead. So the server is asked for its version, which the cache must be proved to have reached. */
  async #caughtUp(): Promise<Mirror<Item> | undefined> {
    const mirror = this.#mirror;
    if (mirror === undefined) return undefined;
    const known = BigInt(mirror.version);
    const { metadata } = await this.#kube.get<Item>(`${listPath(this.#kind)}?limit=1`);
    const current = BigInt(metadata?.resourceVersion ?? 0);
    // The version falls when etcd is restored from a backup.
    if (current < known) return undefined;
    if (BigInt(mirror.version) >= current) return mirror;
    if ([...mirror.all].length <= FEW) return undefined;
    this.#stopWatch();
    const isCurrent = await mirror.catchUp(this.#kube, current, this.#signal).catch(this.#onWatch);
    if (isCurrent) this.#onWatch();
    return isCurrent ? mirror : undefined;
  }

  async #listed(): Promise<Mirror<Item>> {
    this.#stopWatch();
    this.#mirror = undefined;
    const { items, resourceVersion = '0' } = await listKind(this.#kube, this.#kind);
    this.#mirror = new Mirror(listPath(this.#kind), items, resourceVersion, (item) => kept(item, this.#kind));
    return this.#mirror;
  }

  #stopWatch(): void {
    this.#watch?.abort();
    this.#watch = undefined;
  }

  /** A watch that fails stays down until the next read, so that an idle agent does not list again and again. */
  async #follow(mirror: Mirror<Item>): Promise<void> {
    this.#watch = new AbortController();
    const signal = AbortSignal.any([this.#signal, this.#watch.signal]);
    try {
      for (;;) {
        await mirror.watch(this.#kube, signal, () => this.#onWatch());
        await sleep(PAUSE_MS, undefined, { signal });
      }
    } catch (error) {
      if (signal.aborted) return;
      this.#watch = undefined;
      this.#onWatch(error as Error);
    }
  }
}
