import type { DaemonSet } from 'kubernetes-types/apps/v1';
import type { Pod, PodSpec } from 'kubernetes-types/core/v1';
import { recordAt, recordsIn } from '../../input/record.ts';
import { untolerated } from '../../model/scheduling/node-selection.ts';
import type { NodeSelectorRequirement, Toleration } from '../../model/snapshot/node-scheduling.ts';
import { type Amounts, larger, NO_AMOUNTS, ONE, plus } from '../input/amounts.ts';
import type { NodeTemplate } from '../nodes/group-templates.ts';
import { runningRequests, templateRequests } from '../objects/container-requests.ts';
import { isDaemonPod, isStaticPod } from '../objects/daemons.ts';
import type { ClusterNode } from '../objects/node.ts';
import { readDemands } from '../objects/node-demands.ts';
import { claimed } from '../objects/node-pool.ts';
import { Warnings } from '../warnings.ts';
import { labelTerms, type NewLabels, verdictOfTerms } from './sites.ts';

/** A DaemonSet, or the static pods or other per-node pods of one name. */
export interface Daemon {
  /** Whether the dump has its DaemonSet. The controller replaces the affinity of its pods, so they do not tell where it runs. */
  readonly isDeclared: boolean;
  readonly isStatic: boolean;
  readonly terms: readonly (readonly NodeSelectorRequirement[])[];
  readonly tolerations: readonly Toleration[];
  readonly declaredRequests: Amounts;
  /** The requests of its pods, by node. Admission and autoscalers may have raised them above the template. */
  readonly requestsOn: Map<string, Amounts>;
}

/** Undefined unless the pod is a daemon or a static pod on a node. */
export function daemonRequests(pod: Pod): Amounts | undefined {
  const runs =
    pod.spec?.nodeName && isDaemonPod(pod) && !['Succeeded', 'Failed'].includes(pod.status?.phase ?? '');
  return runs ? runningRequests(claimed(pod, 'Pod')) : undefined;
}

/** @param excess the bytes of memory that pods use beyond their requests */
export function readDaemons(
  daemonSets: readonly DaemonSet[],
  pods: readonly Pod[],
  excess?: ReadonlyMap<Pod, bigint>,
): Daemon[] {
  const read = (raw: unknown, isDeclared: boolean, isStatic: boolean): Daemon => {
    const spec = claimed<PodSpec>(raw, 'DaemonSet');
    const { nodeSelector, terms, tolerations } = readDemands(spec, new Warnings());
    return {
      isDeclared,
      isStatic,
      // A term that names nodes matches no new one.
      terms: labelTerms(
        nodeSelector,
        terms?.filter(
          ({ matchFields = [] }) => !isDeclared || matchFields.every(({ operator }) => operator === 'NotIn'),
        ),
      ),
      tolerations,
      declaredRequests: isDeclared ? templateRequests(spec, NO_AMOUNTS) : NO_AMOUNTS,
      requestsOn: new Map(),
    };
  };
  const daemons = new Map(
    daemonSets.map((set) => [
      `${set.metadata?.namespace ?? 'default'}/${set.metadata?.name}`,
      read(recordAt(set, 'spec', 'template', 'spec'), true, false),
    ]),
  );
  for (const pod of pods) {
    const node = pod.spec?.nodeName;
    const requests = daemonRequests(pod);
    if (!node || !requests) continue;
    const bytes = excess?.get(pod);
    const { namespace = 'default', name = '', ownerReferences } = pod.metadata ?? {};
    const isStatic = isStaticPod(pod);
    const owner = recordsIn(ownerReferences).find(({ controller }) => controller)?.['name'];
    const key = `${namespace}/${isStatic ? `static ${name.replace(node, '')}` : (owner ?? name.replace(/-[^-]*$/, ''))}`;
    const daemon = daemons.get(key) ?? read(pod.spec, false, isStatic);
    daemons.set(key, daemon);
    daemon.requestsOn.set(
      node,
      larger(
        daemon.requestsOn.get(node) ?? NO_AMOUNTS,
        bytes ? plus(requests, new Map([['memory', bytes * ONE]])) : requests,
      ),
    );
  }
  return [...daemons.values()];
}

/**
 * The total requests of the daemons that may run on a new node of the group. An unknown label counts as a
 * match.
 */
export function daemonOverhead(
  daemons: readonly Daemon[],
  { taints }: NodeTemplate,
  peers: readonly ClusterNode[],
): (labels: NewLabels) => Amounts {
  const candidates = daemons.flatMap((daemon) => {
    const { isDeclared, isStatic, terms, requestsOn } = daemon;
    const onPeers = peers.flatMap(({ name }) => requestsOn.get(name) ?? []);
    const isSeen = onPeers.length > 0;
    const selects = isDeclared || (!isStatic && terms.some((term) => term.length > 0));
    if (!isSeen && (!selects || untolerated(taints, daemon.tolerations))) return [];
    const largest = (isSeen ? onPeers : [...requestsOn.values()]).reduce(larger, daemon.declaredRequests);
    // Without its DaemonSet, nothing shows whether a sibling for other sizes would run in its place.
    return { terms: isSeen && !isDeclared ? [[]] : terms, requests: new Map([...largest, ['pods', ONE]]) };
  });
  const sums = new Map<string, Amounts>();
  return (labels) => {
    let key = '';
    for (const { terms } of candidates) key += verdictOfTerms(terms, labels) === false ? '0' : '1';
    const sum =
      sums.get(key) ??
      candidates.reduce(
        (total, { requests }, i) => (key[i] === '1' ? plus(total, requests) : total),
        NO_AMOUNTS,
      );
    sums.set(key, sum);
    return sum;
  };
}
