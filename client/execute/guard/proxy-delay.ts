import type { Pod } from 'kubernetes-types/core/v1';
import { selects } from '../../../src/planning/unprotected.ts';
import type { Kube } from '../../cluster/kube.ts';
import { isReady, uidOf } from '../observe/pods.ts';
import { listServices, type Services } from '../observe/services.ts';

/** kube-proxy updates its rules at most once a second. Workloads behind slower proxies set `minReadySeconds`. */
const PROXY_DELAY_MS = 5_000;

/** Gives proxies time to learn of a replacement behind a Service, before the pod that it replaces is removed. */
export class ProxyDelay {
  readonly #kube: Kube;
  #services: Services | undefined;
  /** By uid. The pod's own timestamp is not used, because it comes from its node's clock. */
  readonly #readySince = new Map<string, number>();

  constructor(kube: Kube) {
    this.#kube = kube;
  }

  async isOver(replacements: readonly Pod[]): Promise<boolean> {
    this.#services ??= await listServices(this.#kube);
    const [services, now] = [this.#services, performance.now()];
    const waiting = replacements.filter((pod) => {
      const since = this.#readySince.get(uidOf(pod)) ?? now;
      if (isReady(pod)) this.#readySince.set(uidOf(pod), since);
      else this.#readySince.delete(uidOf(pod));
      return isReady(pod) && now - since < PROXY_DELAY_MS;
    });
    return !waiting.some((pod) => services === 'unknown' || services.some((each) => selects(each, pod)));
  }
}
