import { recordAt } from '../../input/record.ts';
import { LIMITS } from '../../model/limits.ts';
import type { NodeSelectorTerm } from '../../model/snapshot/node-scheduling.ts';
import { byName } from '../../model/snapshot/placement.ts';
import type { Dump } from '../input/dump.ts';
import type { ClusterPod } from '../objects/pod.ts';

/** Topology domains that a pod cannot enter while a terminating pod that matches its anti-affinity is still there. */
export class ClosedDomains {
  readonly #dump: Dump;
  readonly #byPod = new Map<ClusterPod, Map<string, Set<string>>>();

  constructor(dump: Dump) {
    this.#dump = dump;
  }

  /** @returns false if node affinity cannot express it, so that the pod must be pinned */
  close(pod: ClusterPod, blockers: readonly ClusterPod[], topologyKey: string): boolean {
    if (blockers.length > LIMITS.selectorTerms || !blockers.every(({ isTerminating }) => isTerminating))
      return false;
    const domains = blockers.flatMap((blocker) => this.#domainOf(blocker, topologyKey) ?? []);
    if (domains.length < blockers.length || domains.includes(this.#domainOf(pod, topologyKey) ?? ''))
      return false;
    const closed = this.#byPod.get(pod) ?? new Map<string, Set<string>>();
    this.#byPod.set(pod, closed.set(topologyKey, new Set([...(closed.get(topologyKey) ?? []), ...domains])));
    return true;
  }

  termsOf(pod: ClusterPod): NodeSelectorTerm[] | undefined {
    const closed = this.#byPod.get(pod);
    if (closed === undefined) return undefined;
    const matchExpressions = [...closed]
      .sort(([a], [b]) => byName(a, b))
      .map(([key, values]) => ({ key, operator: 'NotIn' as const, values: [...values].sort(byName) }));
    return [{ matchExpressions }];
  }

  #domainOf({ nodeName = '' }: ClusterPod, key: string): string | undefined {
    const value = recordAt(this.#dump.find('Node', '', nodeName)?.claimed.raw, 'metadata', 'labels')[key];
    return typeof value === 'string' ? value : undefined;
  }
}
