import type { Pod } from 'kubernetes-types/core/v1';
import type { ObjectMeta } from 'kubernetes-types/meta/v1';
import { type JsonRecord, recordsIn } from '../../src/input/record.ts';
import { groupOf, KINDS, type Kind, type Kinds } from '../../src/kubernetes/input/kinds.ts';
import { ApiError, throwUnless } from './api-error.ts';
import type { Kube } from './kube.ts';
import { listPath } from './resources.ts';

type Item = { apiVersion?: string; kind?: string; metadata?: ObjectMeta };
interface List<T> {
  apiVersion: string;
  metadata: { resourceVersion: string };
  items: T[];
}

/** Listing a large cluster and validating a plan takes about this long. */
const FRESH_MS = 10_000;

/** All objects that a snapshot needs, in one list per kind. */
export class Collected {
  readonly #taken = performance.now();
  readonly #lists: ReadonlyMap<Kind, { items: readonly Item[]; resourceVersion: string }>;

  constructor(lists: ReadonlyMap<Kind, { items: readonly Item[]; resourceVersion: string }>) {
    this.#lists = lists;
  }

  /** Whether the lists are so recent that reading them again would gain nothing. */
  get isFresh(): boolean {
    return performance.now() - this.#taken < FRESH_MS;
  }

  all<K extends Kind>(kind: K): readonly Kinds[K][] {
    return (this.#lists.get(kind)?.items ?? []) as readonly Kinds[K][];
  }

  /** The resource version from which a watch continues the list without a gap. */
  versionOf(kind: Kind): string {
    return this.#lists.get(kind)?.resourceVersion ?? '0';
  }

  get objects(): { apiVersion: 'v1'; kind: 'List'; items: Item[] } {
    return { apiVersion: 'v1', kind: 'List', items: [...this.#lists.values()].flatMap(({ items }) => items) };
  }
}

/**
 * Lists every kind once, without a resource version, so that no list is stale. The lists are not one consistent
 * view, so nodes are listed again if a pod is on an unknown one.
 */
export async function collect(kube: Kube): Promise<Collected> {
  const kinds = Object.keys(KINDS) as Kind[];
  const lists = new Map(
    await Promise.all(kinds.map(async (kind) => [kind, await list(kube, kind)] as const)),
  );
  const nodes = new Set(lists.get('Node')?.items.map(({ metadata }) => metadata?.name));
  const pods = (lists.get('Pod')?.items ?? []) as readonly Pod[];
  if (pods.some(({ spec }) => spec?.nodeName !== undefined && !nodes.has(spec.nodeName)))
    lists.set('Node', await list(kube, 'Node'));
  return new Collected(lists);
}

async function list(kube: Kube, kind: Kind): Promise<{ items: Item[]; resourceVersion: string }> {
  const { apiVersion, metadata, items } = await kube.get<List<Item>>(listPath(kind));
  // The items of a list have no `kind` or `apiVersion`.
  return {
    items: items.map((item) => ({ ...item, apiVersion, kind })),
    resourceVersion: metadata.resourceVersion,
  };
}

/** Indexes the objects of a saved dump like those of a live cluster. */
export function collectedFrom(items: readonly Item[]): Collected {
  const known = items.filter(
    ({ apiVersion = '', kind = '' }) => KINDS[kind as Kind]?.group === groupOf(apiVersion),
  );
  const byKind = Map.groupBy(known, ({ kind }) => kind as Kind);
  return new Collected(
    new Map([...byKind].map(([kind, some]) => [kind, { items: some, resourceVersion: '0' }])),
  );
}

/** Karpenter's NodePools and Cluster Autoscaler's status. Either may be absent or forbidden. */
export async function collectNodeGroups(kube: Kube, warn: (text: string) => void): Promise<JsonRecord[]> {
  const optional = (path: string): Promise<JsonRecord | undefined> =>
    kube.get<JsonRecord>(path).catch((error) => {
      if (error instanceof ApiError && error.status === 403)
        warn(`Node group sizes may be incomplete: no permission to read ${path}.`);
      return throwUnless(403, 404)(error);
    });
  const pools = await optional('/apis/karpenter.sh/v1/nodepools');
  const status = await optional('/api/v1/namespaces/kube-system/configmaps/cluster-autoscaler-status');
  return [
    ...recordsIn(pools?.['items']).map((pool) => ({
      ...pool,
      apiVersion: 'karpenter.sh/v1',
      kind: 'NodePool',
    })),
    ...(status ? [{ ...status, apiVersion: 'v1', kind: 'ConfigMap' }] : []),
  ];
}
