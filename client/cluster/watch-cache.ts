/** The agent's copy of the cluster. Watches keep it current, so that a cycle or a batch need not list everything again. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kind } from '../../src/kubernetes/input/kinds.ts';
import { Counter } from '../metrics/prometheus.ts';
import { ApiError } from './api-error.ts';
import type { Kube } from './kube.ts';
import { watchError } from './mirror.ts';
import { type Item, kept, type Listed, listKind, listPath } from './resources.ts';

export const WATCH_FAILURES = new Counter(
  'restow_watch_failures_total',
  'Number of watches of the cluster cache that failed or were refused. A list replaces each.',
  [{}],
);

/** A new watch sends what was missed at once. One that is silent for this long has nothing more. */
const QUIET_MS = 500;
/** After this time, a list replaces a watch that has not caught up. */
const CATCH_UP_MS = 15_000;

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
  #objects = new Map<string, Item>();
  /** Undefined while only a list can bring the objects up to date. */
  #version: string | undefined;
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
      if (!(await this.#catchUp())) await this.#list();
      return { items: [...this.#objects.values()], resourceVersion: this.#version ?? '0' };
    });
    this.#reads = read.then(
      () => undefined,
      () => undefined,
    );
    return read;
  }

  /** A silent watch may be dead. So the server is asked for its version, and a new watch must deliver what is missing. */
  async #catchUp(): Promise<boolean> {
    if (this.#version === undefined) return false;
    const known = Number(this.#version);
    const { metadata } = await this.#kube.get<Item>(`${listPath(this.#kind)}?limit=1`);
    const current = Number(metadata?.resourceVersion);
    // The version falls when etcd is restored from a backup.
    if (this.#version === undefined || !(current >= known)) return false;
    if (this.#watch && Number(this.#version) >= current) return true;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    let quiet: NodeJS.Timeout | undefined;
    let heard = 0;
    const limit = setTimeout(() => {
      this.#onWatch(new Error('the watch does not answer'));
      resolve(false);
    }, CATCH_UP_MS);
    this.#follow((state) => {
      const turn = ++heard;
      clearTimeout(quiet);
      if (state === 'failed') resolve(false);
      else if (Number(this.#version) >= current) resolve(true);
      // After a long computation, timers fire before the events that arrived meanwhile are read.
      else if (state === 'open')
        quiet = setTimeout(() => setImmediate(() => turn === heard && resolve(true)), QUIET_MS);
    });
    const isCurrent = await promise.finally(() => clearTimeout(limit));
    if (isCurrent) this.#onWatch();
    return isCurrent;
  }

  async #list(): Promise<void> {
    this.#watch?.abort();
    [this.#watch, this.#version] = [undefined, undefined];
    const { items, resourceVersion } = await listKind(this.#kube, this.#kind);
    this.#objects = new Map(items.map((item) => [keyOf(item), item]));
    this.#version = resourceVersion;
    this.#follow(() => undefined);
  }

  /** Replaces the watch. One that fails stays down until the next read. @param report called with `open` for each event, too */
  async #follow(report: (state: 'open' | 'closed' | 'failed') => void): Promise<void> {
    this.#watch?.abort();
    this.#watch = new AbortController();
    const signal = AbortSignal.any([this.#signal, this.#watch.signal]);
    try {
      while (this.#version !== undefined) {
        const events = this.#kube.watch(listPath(this.#kind), this.#version, signal, () => report('open'));
        for await (const { type, object } of events) {
          signal.throwIfAborted();
          if (type === 'ERROR') throw watchError(object);
          if (type === 'DELETED') this.#objects.delete(keyOf(object as Item));
          else if (type !== 'BOOKMARK')
            this.#objects.set(keyOf(object as Item), kept(object as Item, this.#kind));
          this.#version = (object as Item).metadata?.resourceVersion;
          report('open');
        }
        report('closed');
        await sleep(QUIET_MS, undefined, { signal });
      }
    } catch (error) {
      if (!signal.aborted) {
        this.#watch = undefined;
        // After 410 Gone, the server no longer has the events since our version.
        if (error instanceof ApiError && error.status === 410) this.#version = undefined;
        this.#onWatch(error as Error);
      }
    }
    report('failed');
  }
}

function keyOf({ metadata }: Item): string {
  return `${metadata?.namespace}/${metadata?.name}`;
}
