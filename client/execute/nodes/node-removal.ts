/** Decides whether a node may be destroyed. Every deletion of a Node or a NodeClaim, and every removal command, asks here last. */

import type { Node, Pod } from 'kubernetes-types/core/v1';
import { REMOVABLE } from '../../../src/kubernetes/input/annotations.ts';
import { retentions } from '../../../src/model/scheduling/retentions.ts';
import { throwUnless } from '../../cluster/api-error.ts';
import { Collected, collectedFrom } from '../../cluster/collect.ts';
import { convertObjects } from '../../cluster/state.ts';
import { currentObjects } from '../../cluster/watch-cache.ts';
import type { RunContext } from '../context/context.ts';
import { getNode } from '../objects/nodes.ts';
import { podsOn } from '../objects/pods.ts';
import { isProtected, marksOf } from './marks.ts';
import { occupiedReason } from './retention.ts';

/** The kinds that tell whether a node holds data, besides its own pods. */
const STORAGE_KINDS = ['PersistentVolume', 'DaemonSet'] as const;
/** The causes that rest on the node alone. The others are a plan's policy, and need the whole cluster. */
const IRREPLACEABLE: readonly string[] = ['control-plane', 'local-data', 'storage-nodes'];

export const PROTECTED = 'it must be kept (annotation)';
export const UNCORDONED = 'it was uncordoned';

export interface Verdict {
  /** The version that was judged. Absent if the node is gone. */
  readonly node?: Node;
  /** Why it must stay. */
  readonly why?: string | undefined;
}

export class NodeGuard {
  readonly #context: Pick<RunContext, 'kube' | 'journal'>;
  readonly #origin: 'emptied' | 'opened';
  /** One listing serves a quick series of removals. */
  #storage: Collected | undefined;

  /** @param origin `opened` for the nodes that the run has added */
  constructor(context: Pick<RunContext, 'kube' | 'journal'>, origin: 'emptied' | 'opened') {
    this.#context = context;
    this.#origin = origin;
  }

  /** Reads a node again that the run has cordoned. */
  async judge({ metadata: { name = '', uid } = {} }: Node): Promise<Verdict> {
    const node = await getNode(this.#context.kube, name);
    if (node === undefined) return {};
    if (node.metadata?.uid !== uid) return { node, why: 'another node has taken its name' };
    return {
      node,
      why: (await this.reasonToKeep(node)) ?? (node.spec?.unschedulable ? undefined : UNCORDONED),
    };
  }

  /** Why the node must stay even under a cordon. */
  async reasonToKeep(node: Node): Promise<string | undefined> {
    const { kube, journal } = this.#context;
    if (isProtected(node, journal) && !(this.#origin === 'opened' && hasTemplateAnnotation(node)))
      return PROTECTED;
    const pods = await podsOn(kube, node.metadata?.name ?? '');
    return occupiedReason(journal, pods) ?? this.#retention(node, pods);
  }

  /** Makes the next verdict list the volumes again, as after a wait. */
  forgetStorage(): void {
    this.#storage = undefined;
  }

  /** Converts the node on its own, so that the rules are those of plans. */
  async #retention(node: Node, pods: readonly Pod[]): Promise<string | undefined> {
    const storage = await this.#readStorage().catch(throwUnless(403));
    if (storage === undefined)
      return 'without the permission to list persistentvolumes and daemonsets, Restow cannot tell if it holds data';
    const own = [{ ...node, kind: 'Node' }, ...pods.map((pod) => ({ ...pod, kind: 'Pod' }))];
    const objects = [...own.map((each) => ({ ...each, apiVersion: 'v1' })), ...storage.objects.items];
    const [found] = retentions(convertObjects(collectedFrom(objects), {}, 'the cluster').snapshot).values();
    return IRREPLACEABLE.includes(found?.cause)
      ? `it must be kept (${found.daemon ?? found.cause})`
      : undefined;
  }

  async #readStorage(): Promise<Collected> {
    if (this.#storage?.isFresh) return this.#storage;
    const { kube } = this.#context;
    const lists = STORAGE_KINDS.map(async (kind) => [kind, await currentObjects(kube, kind)] as const);
    this.#storage = new Collected(new Map(await Promise.all(lists)));
    return this.#storage;
  }
}

/** An autoscaler's annotation under the shield with which a new node has joined comes from its pool's template. */
function hasTemplateAnnotation(node: Node): boolean {
  return marksOf(node).shieldedBy !== undefined && node.metadata?.annotations?.[REMOVABLE] !== 'false';
}
