import { maxBigint } from '../../model/decimal.ts';
import { unitsOf } from '../../model/quantity.ts';
import { portsConflict, type TakenPort, takenPort } from '../../model/scheduling/host-ports.ts';
import { type Amounts, NO_AMOUNTS, plus } from '../input/amounts.ts';
import type { ClusterNode } from '../objects/node.ts';
import type { ClusterPod } from '../objects/pod.ts';
import type { Warnings } from '../warnings.ts';

/** Pods that use capacity but do not block node removal: daemon, static, terminating and nominated pods. */
export class Overhead {
  readonly #byNode = new Map<string, { requests: Amounts; pods: bigint }>();
  /** Deduplicated, because daemons use the same ports on every node. */
  readonly #ports = new Map<string, TakenPort>();

  /** @param attached volumes of drivers that limit them */
  add(node: string, pod: ClusterPod, attached: Amounts): void {
    const sum = this.#byNode.get(node) ?? { requests: NO_AMOUNTS, pods: 0n };
    this.#byNode.set(node, {
      requests: plus(plus(sum.requests, pod.requests), attached),
      pods: sum.pods + 1n,
    });
    for (const port of pod.hostPorts) {
      const taken = takenPort(port);
      this.#ports.set(JSON.stringify(taken), taken);
    }
  }

  /** Whether one of the pod's host ports is taken on any node. */
  takesPortOf(pod: ClusterPod): boolean {
    if (pod.hostPorts.length === 0) return false;
    const own = pod.hostPorts.map(takenPort);
    return [...this.#ports.values()].some((taken) => own.some((port) => portsConflict(port, taken)));
  }

  /**
   * A node's capacity less its overhead, in each resource's unit. An unlisted resource is 0. `pods` is always
   * stated, since a snapshot would read its absence as unlimited.
   */
  leftOn(node: ClusterNode, resources: Iterable<string>, warnings: Warnings): Map<string, bigint> {
    const { requests, pods } = this.#byNode.get(node.name) ?? { requests: NO_AMOUNTS, pods: 0n };
    const left = new Map<string, bigint>();
    for (const resource of resources) {
      const all = node.allocatable.get(resource);
      if (all === undefined && resource !== 'pods') continue;
      const taken = resource === 'pods' ? pods : unitsOf(resource, requests.get(resource) ?? 0n);
      const rest = unitsOf(resource, all ?? 0n) - taken;
      if (rest < 0n && all !== undefined) warnings.add('overhead-too-large', resource, node.name);
      left.set(resource, maxBigint(rest, 0n));
    }
    return left;
  }
}
