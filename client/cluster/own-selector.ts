/** Narrows the queries of a Prometheus that holds several clusters to the one that is planned. */
import { ErrorList } from '../../src/model/values/error-list.ts';
import { type ClusterNames, ownSeries } from '../../src/network/own-series.ts';
import { readAnswer } from '../../src/network/prometheus.ts';
import { Failure } from '../terminal/failure.ts';
import type { Collected } from './collect.ts';
import { matching, type Selector } from './network-queries.ts';
import { query, serverText } from './prometheus.ts';
import { refuseNamedClusters } from './survey.ts';

/** A longer list of namespaces would make the query too long for some proxies. */
const MOST_NAMESPACES = 100;
const NAMED_NODES = 3;

/**
 * The given selector, and matchers that leave out other clusters. A failed query finds none.
 * @throws Failure if the store holds another cluster that no label tells apart
 */
export async function ownSelector(
  prometheus: string,
  selector: Selector,
  cluster: Collected,
): Promise<Selector> {
  const names = namesOf(cluster);
  const containers = `container_memory_working_set_bytes${matching('pod!=""', namespacesOf(cluster), selector)}`;
  const series = await query(prometheus, `group without (container, id, image, name) (${containers})`).then(
    (answer) => readAnswer(answer, [], new ErrorList()).map(({ labels }) => labels),
    (error: unknown) => {
      if (!(error instanceof Failure)) throw error;
      return undefined;
    },
  );
  const own = series && ownSeries(series, names);
  const { matchers = [], mixedNodes = [], hasTwins } = own ?? {};
  if (mixedNodes.length > 0)
    throw new Failure(
      `Prometheus also holds pods on nodes that this cluster lacks (${serverText(mixedNodes.slice(0, NAMED_NODES).join(', '))}), and no label tells them apart, so workloads of the same name would be mixed up. Export a newer dump, or choose your series with --usage-selector, or the agent's usage.selector.`,
      2,
    );
  const narrowed = [selector, ...matchers].filter(Boolean).join() || undefined;
  // Where names decide nothing, as with a hand-written snapshot, only the usual labels of clusters can show a mix.
  if (!own || hasTwins)
    await refuseNamedClusters({ selector: narrowed, ask: (expression) => query(prometheus, expression) });
  return narrowed;
}

function namesOf(cluster: Collected): ClusterNames {
  const nodes = cluster
    .all('Node')
    .flatMap(({ metadata, status }) => [
      metadata?.name,
      ...(status?.addresses ?? []).map(({ address }) => address),
    ]);
  return {
    nodes: new Set(nodes.filter((name) => name !== undefined)),
    pods: new Set(
      cluster.all('Pod').map(({ metadata }) => `${metadata?.namespace ?? 'default'}/${metadata?.name}`),
    ),
  };
}

/** Only series of the cluster's namespaces can be mixed up with its own. */
function namespacesOf(cluster: Collected): Selector {
  const names = new Set(cluster.all('Pod').map(({ metadata }) => metadata?.namespace ?? 'default'));
  if (names.size === 0 || names.size > MOST_NAMESPACES) return undefined;
  return `namespace=~${JSON.stringify([...names].sort().join('|'))}`;
}
