import type { Deployment } from 'kubernetes-types/apps/v1';
import type { Node, Pod } from 'kubernetes-types/core/v1';
import { CORDONED } from '../../../src/kubernetes/pins/annotations.ts';
import type { Collected } from '../../cluster/collect.ts';
import type { Kube } from '../../cluster/kube.ts';
import { objectPath } from '../../cluster/resources.ts';
import { surgeOf, surgePatch } from '../decide/scale/surge-mark.ts';
import { SHIELDED } from '../names.ts';
import { uncordon } from '../nodes/cordon.ts';
import { unshield } from '../nodes/shield.ts';
import { isLive, isSpareCopy, podPath, uidOf } from './pods.ts';

/** What a run has left behind whose ConfigMap somebody has deleted. The objects say themselves that it is a run's. */
export interface Remnants {
  /** Larger than their owners want them. */
  readonly deployments: readonly Deployment[];
  readonly nodes: readonly Node[];
  /** Copies that no ReplicaSet has adopted. */
  readonly pods: readonly Pod[];
}

export function remnantsOf(collected: Collected): Remnants {
  return {
    deployments: collected.all('Deployment').filter((each) => surgeOf(each) !== undefined),
    nodes: collected
      .all('Node')
      .filter(({ metadata }) =>
        [CORDONED, SHIELDED].some((mark) => metadata?.annotations?.[mark] !== undefined),
      ),
    pods: collected.all('Pod').filter((pod) => isLive(pod) && isSpareCopy(pod)),
  };
}

/** As `Deployment shop/web`. */
export function titlesOf({ deployments, nodes, pods }: Remnants): string[] {
  const full = ({ metadata }: Deployment | Pod) => `${metadata?.namespace}/${metadata?.name}`;
  return [
    ...deployments.map((each) => `Deployment ${full(each)}`),
    ...nodes.map(({ metadata }) => `Node ${metadata?.name}`),
    ...pods.map((each) => `Pod ${full(each)}`),
  ];
}

/** Deployments get as small as their owners want them, and nodes take pods again. A second time changes nothing. */
export async function takeBack(kube: Kube, { deployments, nodes, pods }: Remnants): Promise<void> {
  for (const deployment of deployments) {
    const { namespace = '', name = '' } = deployment.metadata ?? {};
    const none = { run: '', epoch: 0, extra: 0 };
    await kube.patch(objectPath('Deployment', namespace, name), surgePatch(deployment, none));
  }
  for (const { metadata } of nodes)
    await uncordon(kube, metadata?.annotations?.[CORDONED] ?? '', [metadata?.name ?? '']);
  await unshield(kube);
  for (const pod of pods) await kube.delete(podPath(pod), { preconditions: { uid: uidOf(pod) } });
}
