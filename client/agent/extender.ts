import type { Pod } from 'kubernetes-types/core/v1';
import { type ExtenderArgs, hasNode, identify } from '../../src/kubernetes/extender.ts';
import { MOVE } from '../../src/kubernetes/pins/annotations.ts';
import { byName } from '../../src/model/replicas/placement.ts';
import type { Kube } from '../cluster/kube.ts';
import { controllerOf, isLive, uidOf } from '../execute/observe/pods.ts';
import { Ledger, type Order } from './ledger.ts';

const FRESH_MS = 5_000;
/** Labels that the pods of one template share, and no others. */
const TEMPLATE = ['pod-template-hash', 'rollouts-pod-template-hash', 'controller-revision-hash'];

/**
 * Leads pods that start anyway to where the plan that is carried out wants their workload: after a rollout, a crash or a larger scale. It is
 * told by counts, and by what was said to pods whose node the API server does not know yet.
 */
export class Extender {
  readonly #kube: Kube;
  readonly #ledger: Ledger;
  #places: Order['places'] = {};
  #read = Number.NEGATIVE_INFINITY;
  /** Nodes that were said, by the uid of the pod. */
  #given = new Map<string, string>();

  constructor(kube: Kube) {
    this.#kube = kube;
    this.#ledger = new Ledger(kube);
  }

  /** @returns undefined where the plan says nothing, or what it says will not do */
  async nodeFor(args: ExtenderArgs): Promise<string | undefined> {
    const { pod } = args;
    const known = identify(pod);
    // A run says itself where its copies go.
    if (pod === undefined || known === undefined || isSteered(pod)) return undefined;
    const places = await this.#currentPlaces();
    const wanted = known.workloads.map((name) => places[name]).find((nodes) => nodes !== undefined);
    if (wanted === undefined) return undefined;
    const others = await this.#siblings(pod);
    const node = freePlace(known.uid, wanted, others, this.#given, (name) => hasNode(args, name));
    if (node !== undefined) this.#given.set(known.uid, node);
    return node;
  }

  async #currentPlaces(): Promise<Order['places']> {
    if (performance.now() - this.#read < FRESH_MS) return this.#places;
    this.#places = (await this.#ledger.order())?.places ?? {};
    this.#read = performance.now();
    if (Object.keys(this.#places).length === 0) this.#given = new Map();
    return this.#places;
  }

  /** All pods of the same controller. */
  async #siblings(pod: Pod): Promise<Pod[]> {
    const { namespace, labels = {} } = pod.metadata ?? {};
    const label = TEMPLATE.find((name) => labels[name] !== undefined);
    const query =
      label === undefined ? '' : `?labelSelector=${encodeURIComponent(`${label}=${labels[label]}`)}`;
    const { items } = await this.#kube.get<{ items: Pod[] }>(
      `/api/v1/namespaces/${encodeURIComponent(namespace ?? '')}/pods${query}`,
    );
    return items.filter((each) => controllerOf(each)?.uid === controllerOf(pod)?.uid);
  }
}

function isSteered({ metadata, status }: Pod): boolean {
  return metadata?.annotations?.[MOVE] !== undefined || status?.nominatedNodeName !== undefined;
}

/**
 * The node for a pod: the one that it was given before, or else the first by name with fewer pods of the workload than there are to be.
 * @param wanted replicas by node
 * @param given nodes of pods that may not be bound yet, by uid
 * @param isOffered whether the scheduler would take a node
 */
export function freePlace(
  uid: string,
  wanted: Readonly<Record<string, number>>,
  siblings: readonly Pod[],
  given: ReadonlyMap<string, string>,
  isOffered: (node: string) => boolean,
): string | undefined {
  const left = new Map(Object.entries(wanted));
  for (const pod of siblings) {
    const node = pod.spec?.nodeName ?? given.get(uidOf(pod));
    if (uidOf(pod) !== uid && isLive(pod) && node !== undefined) left.set(node, (left.get(node) ?? 0) - 1);
  }
  const free = [...left].filter(([node, count]) => count > 0 && isOffered(node)).map(([node]) => node);
  const before = given.get(uid);
  return before !== undefined && free.includes(before) ? before : free.sort(byName)[0];
}
