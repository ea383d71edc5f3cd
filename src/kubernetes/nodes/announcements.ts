/** The nodes from which MetalLB's and Cilium's objects let a Service's address be announced. */
import { type JsonRecord, recordAt } from '../../input/record.ts';
import { meets } from '../../model/scheduling/node-selection.ts';
import { HOSTNAME } from '../../model/scheduling/pod-selection.ts';
import type { NodeSelectorRequirement } from '../../model/snapshot/node-scheduling.ts';
import { selectorText } from '../input/load-balancers.ts';
import { selectingKindOf } from '../input/selecting-kinds.ts';
import type { ClusterNode } from '../objects/node.ts';
import { selectorIn } from './node-filter.ts';

type Selector = readonly NodeSelectorRequirement[];

/**
 * What a node must meet to announce the Service. If no object is known to cover it, each that may cover it gives a list
 * of its own, because any of them may be the only one. Empty if no object concerns the Service.
 */
export function announcingNodes(
  service: JsonRecord,
  objects: readonly JsonRecord[],
  nodes: readonly ClusterNode[],
): Selector[] {
  const found = objects.flatMap((object) => {
    const row = selectingKindOf(object);
    if (!row?.announces || !row.mayServe(service)) return [];
    const spec = recordAt(object, 'spec');
    const covers = row.announces.covers(spec, service);
    if (!covers || !selectorsOf(row.announces.services(spec)).some(selects(labelsOf(service)))) return [];
    return { isCertain: covers === true, selectors: selectorsOf(row.announces.nodes(spec)) };
  });
  const certain = found.flatMap(({ isCertain, selectors }) => (isCertain ? selectors : []));
  return (certain.length > 0 ? [certain] : found.map(({ selectors }) => selectors)).map((selectors) =>
    anyOf(selectors, nodes),
  );
}

function selectorsOf(stated: readonly JsonRecord[]): Selector[] {
  return stated.length > 0 ? stated.map((each) => selectorIn(selectorText(each))) : [[]];
}

function selects(labels: ReadonlyMap<string, string>): (selector: Selector) => boolean {
  return (selector) => selector.every((each) => meets(each, labels.get(each.key)));
}

/** Cilium's selectors may also name a Service by these two labels. */
function labelsOf(service: JsonRecord): Map<string, string> {
  const { name, namespace = 'default' } = recordAt(service, 'metadata');
  const labels = {
    ...recordAt(service, 'metadata', 'labels'),
    'io.kubernetes.service.name': name,
    'io.kubernetes.service.namespace': namespace,
  };
  return new Map(Object.entries(labels).map(([key, value]) => [key, String(value)]));
}

/** One selector also holds for new nodes. The names of today's nodes stand for several. */
function anyOf(selectors: readonly Selector[], nodes: readonly ClusterNode[]): Selector {
  const distinct = [...new Map(selectors.map((each) => [JSON.stringify(each), each])).values()];
  if (distinct.length === 1) return distinct[0];
  if (distinct.some((each) => each.length === 0)) return [];
  const used = nodes.filter(({ labels }) => distinct.some(selects(labels)));
  const values = used.map(({ name, labels }) => labels.get(HOSTNAME) ?? name);
  return used.length < nodes.length ? [{ key: HOSTNAME, operator: 'In', values }] : [];
}
