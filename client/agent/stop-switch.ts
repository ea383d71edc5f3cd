import type { Kube } from '../cluster/kube.ts';
import { listAll } from '../cluster/resources.ts';
import { NAMESPACE } from '../execute/names.ts';

/** An annotation of the namespace `restow-system`. It takes effect without a restart, and no Helm upgrade resets it. */
const PAUSED = 'restow.dev/paused';
export const STOPPED = `the namespace ${NAMESPACE} has the annotation ${PAUSED}`;

/** Any value but `false` stops the agent, so that a typing error errs on the safe side. */
export async function isStopped(kube: Kube): Promise<boolean> {
  const [namespace] = await listAll(kube, 'Namespace', `metadata.name=${NAMESPACE}`);
  return (namespace?.metadata?.annotations?.[PAUSED] ?? 'false') !== 'false';
}
