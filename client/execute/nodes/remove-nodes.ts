import type { Node, Pod } from 'kubernetes-types/core/v1';
import { throwUnless } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { listPath, objectPath } from '../../cluster/resources.ts';
import { pause } from '../journal/paused.ts';
import { controllerOf, isLive } from '../observe/pods.ts';
import type { Tools } from '../run.ts';
import { Claims } from './run-once.ts';

/** By which Karpenter drains a node and ends its machine before the Node object goes. Without it, only the object would. */
const KARPENTER = 'karpenter.sh/termination';

/**
 * Gives emptied nodes to whoever takes them away. Each is looked at just before; one that is not empty, or that somebody has un-cordoned, stays, and
 * that is said. Interrupted, it can be called again: nothing is given away twice.
 * @returns the names of nodes that are about to go, and of those that are for others to take away
 * @throws Paused when a command fails
 */
export async function giveBack(
  tools: Tools,
  names: readonly string[],
): Promise<{ given: string[]; left: string[] }> {
  const { kube, journal, lease, say } = tools;
  const { emptied = 'none' } = journal.commission.terms ?? {};
  const claims = typeof emptied === 'object' ? await claimsOf(tools, names) : undefined;
  const isForOthers = emptied === 'none' || emptied === 'cluster-autoscaler';
  // Where we take nothing away, one look at all nodes will do.
  const pods = isForOthers && names.length > 0 ? await podsByNode(kube) : undefined;
  const given: string[] = [];
  const left: string[] = [];
  for (const name of names) {
    lease.assert();
    const node = await kube.get<Node>(objectPath('Node', '', name)).catch(throwUnless(404));
    if (node === undefined) continue;
    const obstacle = obstacleTo(node, await podsOn(kube, name, pods), emptied === 'karpenter');
    if (obstacle !== undefined) say(`${name} stays: ${obstacle}`);
    else if (isForOthers) left.push(name);
    else {
      if (claims !== undefined && typeof emptied === 'object')
        await command(tools, claims, emptied.command, node);
      else await deleteNode(kube, node);
      given.push(name);
    }
  }
  return { given, left };
}

/** Once: it takes minutes to go. */
async function deleteNode(kube: Kube, { metadata }: Node): Promise<void> {
  if (metadata?.deletionTimestamp === undefined)
    await kube.delete(objectPath('Node', '', metadata?.name ?? ''), {
      preconditions: { uid: metadata?.uid },
    });
}

async function podsByNode(kube: Kube): Promise<Map<string | undefined, Pod[]>> {
  const { items } = await kube.get<{ items: Pod[] }>(listPath('Pod'));
  return Map.groupBy(items, ({ spec }) => spec?.nodeName);
}

/** @param known of all nodes; undefined: it is asked now */
async function podsOn(kube: Kube, node: string, known: Map<string | undefined, Pod[]> | undefined) {
  if (known !== undefined) return known.get(node) ?? [];
  const query = `fieldSelector=${encodeURIComponent(`spec.nodeName=${node}`)}`;
  return (await kube.get<{ items: Pod[] }>(`${listPath('Pod')}?${query}`)).items;
}

function obstacleTo(
  { metadata, spec }: Node,
  pods: readonly Pod[],
  isKarpenter: boolean,
): string | undefined {
  if (!spec?.unschedulable) return 'somebody has un-cordoned it';
  if (isKarpenter && !metadata?.finalizers?.includes(KARPENTER)) return 'it is none of Karpenter';
  const pod = pods.find(
    (each) => isLive(each) && !['DaemonSet', 'Node'].includes(controllerOf(each)?.kind ?? ''),
  );
  return pod && `${pod.metadata?.namespace}/${pod.metadata?.name} runs there`;
}

/** Where the commands of this run are claimed. Written down before the first, for whoever comes next to know that some may have run. */
async function claimsOf({ journal }: Tools, names: readonly string[]): Promise<Claims> {
  const { claims: name } = journal.progress;
  const known = name === undefined ? undefined : Claims.find(name);
  if (known !== undefined) return known;
  if (name !== undefined)
    await pause(
      journal,
      `the command for ${names.join(', ')} was begun on another machine, or before a restart, and may have run: look after them, then abort`,
    );
  const claims = Claims.begin();
  await journal.write({ claims: claims.name });
  return claims;
}

async function command(tools: Tools, claims: Claims, text: string, { metadata, spec }: Node): Promise<void> {
  const { journal, lease } = tools;
  const variables = {
    RESTOW_RUN: journal.progress.run,
    RESTOW_NODE: metadata?.name ?? '',
    RESTOW_PROVIDER_ID: spec?.providerID ?? '',
  };
  const { code, last } = await claims.run(metadata?.uid ?? '', text, variables, () => lease.assert());
  if (code === 0) return;
  const how = code === 'unknown' ? 'was killed: look after the node, then abort' : `ended with ${code}`;
  await pause(journal, `the command for ${metadata?.name} ${how}${last ? `: ${last}` : ''}`);
}
