import { createHash } from 'node:crypto';
import type { ReplicaSet } from 'kubernetes-types/apps/v1';
import type { Pod } from 'kubernetes-types/core/v1';
import { ApiError } from '../../cluster/api-error.ts';
import { objectPath } from '../../cluster/resources.ts';
import type { BatchContext } from '../context.ts';
import { copyCandidates, differingFields, readsLabel, replicaOf } from '../decide/adopt/copy.ts';
import { Irreplaceable } from '../errors.ts';
import { moveOf, nameOf } from '../observe/pods.ts';
import { type Group, hashLabelOf, type PodMove } from '../plan/group.ts';

/**
 * Creates a copy of a pod, for its ReplicaSet to adopt later. A dry run shows how admission webhooks change
 * the ReplicaSet's own pods, and the copy must come out the same. Its name is derived from the move, so a
 * second attempt gets a 409.
 * @param earlierCopies the number of earlier copies for this move
 * @throws Irreplaceable when no equal copy can be made
 */
export async function createCopy(
  { kube, pods }: Pick<BatchContext, 'kube' | 'pods'>,
  group: Group,
  podMove: PodMove,
  earlierCopies = 0,
): Promise<void> {
  const { namespace, controller } = group;
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const admit = (pod: Pod) => kube.create<Pod>(`${path}?dryRun=All`, pod);
  const replicaSet = await kube.get<ReplicaSet>(objectPath('ReplicaSet', namespace, controller.name));
  const requested = replicaOf(replicaSet, copyName(group, podMove, earlierCopies, pods.all), podMove.id);
  const reference = await admit(requested);
  // With the other methods the controller creates the real pod. Only `apply --dry-run=server` gets here.
  if (group.way !== 'adopt') return;
  const label = hashLabelOf(group);
  if (readsLabel(reference, label))
    throw new Irreplaceable(
      group,
      `its containers read the label ${label}, which a replacement pod lacks when it starts`,
    );
  let why = '';
  for (const candidate of copyCandidates(requested, reference, label)) {
    const admitted = await admit(candidate).catch(rejectionMessage);
    let fields = typeof admitted === 'string' ? [admitted] : differingFields(reference, admitted, label);
    if (fields.length > 0) {
      // Webhooks may inject values that differ for every pod.
      const volatile = differingFields(reference, await admit(requested), label);
      fields = fields.filter((field) => !volatile.includes(field));
    }
    if (fields.length === 0) return pods.put(await kube.create(path, candidate));
    why = fields.slice(0, 3).join(', ');
  }
  throw new Irreplaceable(
    group,
    `admission treats a replacement pod differently from the ReplicaSet's pods: ${why}`,
  );
}

/** The characters and lengths of the names that the API server generates, which fit a host name's 63 characters. */
const ALPHABET = 'bcdfghjklmnpqrstvwxz2456789';
const PREFIX_LENGTH = 58;
const SUFFIX_LENGTH = 5;

/** A name like those of the ReplicaSet's own pods, which no pod of another move has. */
export function copyName(
  { namespace, controller }: Group,
  { id }: PodMove,
  earlierCopies: number,
  pods: Iterable<Pod>,
): string {
  const taken = new Set([...pods].filter((pod) => moveOf(pod) !== id).map(nameOf));
  for (let salt = 0; ; salt++) {
    const bytes = createHash('sha256')
      .update(`${id} ${earlierCopies} ${salt}`)
      .digest()
      .subarray(0, SUFFIX_LENGTH);
    const suffix = Array.from(bytes, (byte) => ALPHABET[byte % ALPHABET.length]).join('');
    const name = `${controller.name}-`.slice(0, PREFIX_LENGTH) + suffix;
    if (!taken.has(`${namespace}/${name}`)) return name;
  }
}

/** The message of a rejection by admission. Any other error is rethrown. */
function rejectionMessage(error: unknown): string {
  // A sidecar that is injected twice can fail with a 500.
  if (
    error instanceof ApiError &&
    !error.isNamespaceTerminating &&
    [400, 403, 422, 500].includes(error.status)
  )
    return error.message;
  throw error;
}

/** The name in an earlier release, kept for compatibility. */
export { createCopy as make };
