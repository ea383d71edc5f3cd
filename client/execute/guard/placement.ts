import type { Pod } from 'kubernetes-types/core/v1';
import type { BatchContext } from '../context.ts';
import type { Stage, Step } from '../decide/step.ts';
import { nodeNamed } from '../observe/nodes.ts';
import { uidOf } from '../observe/pods.ts';
import type { Group } from '../plan/group.ts';
import { lostLabels, type Obstacle, obstacleFor } from './room.ts';

/**
 * Looks at the last moment whether the node of a move takes the pod: before a new copy is let go, and before an old one goes that can't be there
 * together with it. Of two pods that are sent at once the second sees the first.
 */
export function placementObstacle(
  batch: BatchContext,
  group: Group,
  stage: Stage,
  step: Step,
): (Obstacle & { readonly node: string }) | undefined {
  // On the way back a pod is where its owner would have it anyway.
  if (stage === 'undo' || (step.do !== 'steer' && step.do !== 'evict')) return undefined;
  const { way, errands } = group;
  const { pod } = step;
  const errand =
    step.do === 'steer'
      ? step.errand
      : errands.find(({ name }) => way === 'recreate' && name === pod.metadata?.name);
  if (errand === undefined) return undefined;
  const node = nodeNamed(batch.nodes.all, errand.to);
  if (node === undefined) return { node: errand.to, why: 'no longer exists', isPassing: false };
  const obstacle = obstacleFor(pod, node, [...batch.pods.all].filter(isOn(errand.to, batch.steered)));
  if (obstacle !== undefined) return { ...obstacle, node: errand.to };
  if (step.do === 'evict') return undefined;
  batch.steered.set(uidOf(pod), errand.to);
  warnOfLabels(batch, group, pod, batch.pods.get(errand.uid));
  return undefined;
}

/** Once said, of a group and its other pods. */
const warned = new WeakSet<Group>();

/** The scheduler heeds the rules between pods, whatever their labels are; but who selects pods may count on them. */
function warnOfLabels({ say }: BatchContext, group: Group, pod: Pod, old: Pod | undefined): void {
  const lost = old === undefined || warned.has(group) ? [] : lostLabels(pod, old);
  if (lost.length === 0) return;
  warned.add(group);
  say(`Warning: replacement pods of ${group.title} lack the labels ${lost.join(', ')}`);
}

function isOn(node: string, steered: ReadonlyMap<string, string>): (pod: Pod) => boolean {
  return (pod) => {
    const { spec, status } = pod;
    if (spec?.nodeName !== undefined) return spec.nodeName === node;
    return (status?.nominatedNodeName ?? steered.get(uidOf(pod))) === node;
  };
}
