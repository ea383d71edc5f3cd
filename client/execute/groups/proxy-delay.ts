import type { Pod } from 'kubernetes-types/core/v1';
import type { JsonRecord } from '../../../src/input/record.ts';
import { servicesByPod } from '../../../src/input/service-selectors.ts';
import { TARGET_TYPES } from '../../../src/kubernetes/input/load-balancers.ts';
import { balancerNeed, REGISTRATION_S } from '../../../src/planning/unprotected.ts';
import type { Kube } from '../../cluster/kube.ts';
import { isReady, uidOf } from '../objects/pods.ts';
import { readServices, serviceObjects } from '../objects/services.ts';
import type { Group } from './group.ts';

/** kube-proxy updates its rules at most once a second. */
const PROXY_DELAY_MS = 5_000;

/** Stands for any Service whose load balancer the run cannot see. An AWS one that sends to pods is the slowest. */
const UNSEEN: JsonRecord = { metadata: { annotations: { [TARGET_TYPES[0]]: 'ip' } } };

interface Backends {
  /** The Services that select a pod, or may. */
  readonly servicesOf: (pod: Pod) => JsonRecord[];
  /** The resource that the run may not list. */
  readonly refused: string | undefined;
}

/** Gives proxies and load balancers time to learn of a replacement behind a Service, before the pod that it replaces is removed. */
export class ProxyDelay {
  readonly #kube: Kube;
  /** The groups of a batch share one list of Services. */
  #backends: Promise<Backends> | undefined;
  /** By uid. The pod's own timestamp is not used, because it comes from its node's clock. */
  readonly #readySince = new Map<string, number>();
  /** The groups that wait for a load balancer. */
  readonly #slow = new Set<Group | undefined>();
  readonly #say: (line: string) => void;

  constructor(kube: Kube, say: (line: string) => void = () => undefined) {
    this.#kube = kube;
    this.#say = say;
  }

  /** @param replacements Ready only once they are Available, so the group's `minReadySeconds` have passed */
  async isOver(replacements: readonly Pod[], group?: Group): Promise<boolean> {
    this.#backends ??= this.#readBackends();
    const { servicesOf, refused } = await this.#backends;
    const now = performance.now();
    const delays = replacements.map((pod) => {
      const since = this.#readySince.get(uidOf(pod)) ?? now;
      if (isReady(pod)) this.#readySince.set(uidOf(pod), since);
      else this.#readySince.delete(uidOf(pod));
      const delay = isReady(pod) ? delayOf(pod, servicesOf(pod), group?.minReadySeconds) : 0;
      return now - since < delay ? delay : 0;
    });
    const longest = Math.max(0, ...delays);
    if (longest <= PROXY_DELAY_MS) this.#slow.delete(group);
    else if (!this.#slow.has(group)) {
      this.#slow.add(group);
      const cause = refused ? `, which may have one: Restow has no permission to list ${refused}` : '';
      this.#say(`Waiting ${longest / 1000} seconds for the load balancer of ${group?.title}${cause}`);
    }
    return longest === 0;
  }

  /** As of the last `isOver`. */
  awaitsBalancer(group: Group): boolean {
    return this.#slow.has(group);
  }

  async #readBackends(): Promise<Backends> {
    try {
      const { services, refused } = await readServices(this.#kube);
      const selecting = services === 'unknown' ? () => [{}] : servicesByPod(serviceObjects(services));
      const servicesOf = (pod: Pod): JsonRecord[] => {
        const found = selecting(pod);
        return refused && found.length > 0 ? [...found, UNSEEN] : found;
      };
      return { servicesOf, refused };
    } catch (error) {
      this.#backends = undefined;
      throw error;
    }
  }
}

function delayOf(pod: Pod, services: readonly JsonRecord[], minReadySeconds = 0): number {
  const delays = services.map((service) => {
    const need = balancerNeed(service, pod);
    return Math.max(PROXY_DELAY_MS, need ? (REGISTRATION_S[need] - minReadySeconds) * 1000 : 0);
  });
  return Math.max(0, ...delays);
}
