import type { Pod } from 'kubernetes-types/core/v1';
import { type ExtenderArgs, hasNode, identify } from '../../src/kubernetes/extender.ts';
import { MOVE } from '../../src/kubernetes/input/annotations.ts';
import { isLive } from '../../src/kubernetes/objects/live.ts';
import { byName } from '../../src/model/snapshot/placement.ts';
import type { Kube } from '../cluster/kube.ts';
import { controllerOf, uidOf } from '../execute/objects/pods.ts';
import { Ledger } from './ledger.ts';
import type { Order } from './ledger-format.ts';

const FRESH_MS = 5_000;
/** Labels that identify a pod template. */
const TEMPLATE = ['pod-template-hash', 'rollouts-pod-template-hash', 'controller-revision-hash'];

/**
 * A scheduler extender that sends new pods, as after a rollout or a scale-up, to the nodes where the current plan
 * wants their workload. It counts bound pods and those that it has assigned but are not bound yet.
 */
export class Extender {
  readonly #kube: Kube;
  readonly #ledger: Ledger;
  #places: Order['places'] = {};
  #read = Number.NEGATIVE_INFINITY;
  /** Assigned nodes by pod uid. */
  #given = new Map<string, string>();

  constructor(kube: Kube) {
    this.#kube = kube;
    this.#ledger = new Ledger(kube);
  }

  /** @returns undefined when the plan has no free place for the pod on the offered nodes */
  async nodeFor(args: ExtenderArgs): Promise<string | undefined> {
    const { pod } = args;
    const known = identify(pod);
    // A run steers its own replacements.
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
 * The node for a pod: its earlier assignment, or else the first node by name that has fewer replicas than planned.
 * @param wanted replicas by node
 * @param given nodes of pods that may not be bound yet, by uid
 * @param isOffered whether the scheduler would accept a node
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
