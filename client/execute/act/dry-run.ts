/** Implements `apply --dry-run=server`. */
import type { Pod } from 'kubernetes-types/core/v1';
import { ApiError } from '../../cluster/api-error.ts';
import type { Collected } from '../../cluster/collect.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Mirror } from '../../cluster/mirror.ts';
import { objectPath } from '../../cluster/resources.ts';
import { surgePatch } from '../decide/scale/surge-mark.ts';
import { Stuck } from '../errors.ts';
import { Journal, type RunSpec } from '../journal/journal.ts';
import { cordon } from '../nodes/cordon.ts';
import { uidOf } from '../observe/pods.ts';
import type { Group } from '../plan/group.ts';
import { evict } from './act.ts';
import { createCopy } from './create-copy.ts';
import { Gate } from './gate.ts';

/** A write that the API server refused in a dry run. */
export interface Rejection {
  readonly what: string;
  readonly why: string;
  /** Whether the refusal is temporary: a disruption budget allows the eviction once the replacements are Ready. */
  readonly isPassing: boolean;
}

const RUN = 'dry-run';

/**
 * Sends the first slot's writes as dry runs, which tests permissions, webhooks, quotas and disruption budgets.
 * @param kube a client that makes only dry runs
 * @param api the API path of admission policies, if pods are to be gated
 * @param mayMakePods whether the caller may create pods in a namespace, which only adoption requires
 */
export async function dryRunFirstSlot(
  kube: Kube,
  runSpec: RunSpec,
  groups: readonly Group[],
  collected: Collected,
  api: string | undefined,
  mayMakePods: (namespace: string) => Promise<boolean>,
): Promise<Rejection[]> {
  const byUid = new Map(collected.all('Pod').map((pod) => [uidOf(pod), pod]));
  const deployments = new Map(collected.all('Deployment').map((each) => [each.metadata?.uid, each]));
  const rejections: Rejection[] = [];
  const attempt = async (what: string, write: () => Promise<unknown>, mayPassLater = false) => {
    try {
      await write();
    } catch (error) {
      if (error instanceof Stuck) return void rejections.push({ what, why: error.message, isPassing: false });
      if (!(error instanceof ApiError)) throw error;
      const why = [error.message, ...error.causes].join(' ');
      rejections.push({ what, why, isPassing: mayPassLater && error.status === 429 });
    }
  };
  await attempt('write the journal', () => Journal.begin(kube, runSpec, { run: RUN, epoch: 0, slot: 0 }));
  for (const node of runSpec.slots[0]?.emptied ?? [])
    await attempt(`cordon ${node}`, () => cordon(kube, RUN, [node]));
  if (api !== undefined) await attempt('gate new pods', () => new Gate(kube, api, RUN, groups).bind());
  for (const group of groups) {
    const { way: method, title, namespace, errands: podMoves } = group;
    const deployment = deployments.get(group.deployment);
    if (method === 'scale' && deployment !== undefined) {
      const path = objectPath('Deployment', namespace, deployment.metadata?.name ?? '');
      const patch = surgePatch(deployment, { run: RUN, epoch: 0, extra: podMoves.length });
      await attempt(`scale ${title}`, () => kube.patch(path, patch));
    }
    // The ReplicaSet creates the gated pods, but a pod that we submit meets the same webhooks and quotas.
    if (method === 'adopt' || (method === 'scale' && (await mayMakePods(namespace))))
      await attempt(`create a replacement pod for ${title}`, () =>
        createCopy({ kube, pods: new Mirror<Pod>('', [], '0') }, group, podMoves[0]),
      );
    for (const { uid, name } of method === 'adopt' ? [] : podMoves) {
      const pod = byUid.get(uid);
      if (pod !== undefined)
        await attempt(`evict ${namespace}/${name}`, () => evict(kube, pod), method === 'scale');
    }
  }
  return rejections;
}

export function dryRunText(rejections: readonly Rejection[]): string {
  const [temporary, refused] = [true, false].map((isPassing) =>
    rejections.filter((each) => each.isPassing === isPassing).map(({ what, why }) => `  ${what}: ${why}`),
  );
  return `${[
    refused.length === 0
      ? "The API server would accept the first slot's writes"
      : 'The API server would reject these writes:',
    ...refused,
    ...(temporary.length === 0
      ? []
      : ['Blocked until the replacement pods are Ready, as expected:', ...temporary]),
  ].join('\n')}\n`;
}
