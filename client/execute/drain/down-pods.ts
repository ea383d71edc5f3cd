import { isLive } from '../../../src/kubernetes/objects/live.ts';
import { listAll } from '../../cluster/resources.ts';
import type { RunContext } from '../context/context.ts';
import { fatalReason, isReady, moveOf, nameOf } from '../objects/pods.ts';

/** Names the pods that a drain with `--evict-rest` has moved, and that cannot start. Any other run pauses for them. */
export async function downPodLines({ kube, journal }: RunContext): Promise<string[]> {
  const { runSpec, progress } = journal;
  if (!runSpec.approval?.drainPolicy?.evictsRest || !progress.batches) return [];
  return (await listAll(kube, 'Pod')).flatMap((pod) => {
    const isOwn = isLive(pod) && moveOf(pod)?.startsWith(`${progress.run}/`);
    const why = isOwn && !isReady(pod) && fatalReason(pod);
    return why ? `${nameOf(pod)} is down on ${pod.spec?.nodeName}: ${why}` : [];
  });
}
