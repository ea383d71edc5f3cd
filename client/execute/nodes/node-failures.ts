import type { Node } from 'kubernetes-types/core/v1';
import type { Kube } from '../../cluster/kube.ts';
import { listAll } from '../../cluster/resources.ts';
import { readyNodes } from '../observe/serving.ts';

/** While a node is down, other pods may take the room that its pods need. */
const STALE_MS = 60_000;

/** Follows the failed nodes between removals, so that all pods are read again only when that matters. */
export class NodeFailures {
  readonly #kube: Kube;
  readonly #intervalMs: number;
  #ready: ReadonlySet<string>;
  #listedAt = performance.now();
  #changedAt = performance.now();

  /** @param intervalMs the least time between two lists of the nodes */
  constructor(kube: Kube, nodes: readonly Node[], intervalMs: number) {
    this.#kube = kube;
    this.#ready = readyNodes(nodes);
    this.#intervalMs = intervalMs;
  }

  /** Whether the room for the pods of failed nodes must be computed again. @param removed by the run itself */
  async mayNeedMoreRoom(removed: readonly string[]): Promise<boolean> {
    const now = performance.now();
    if (now - this.#listedAt < this.#intervalMs) return false;
    const nodes = (await listAll(this.#kube, 'Node')).filter(
      ({ metadata }) => !removed.includes(metadata?.name ?? ''),
    );
    const ready = readyNodes(nodes);
    const hasChanged =
      !this.#ready.symmetricDifference(ready).isSubsetOf(new Set(removed)) ||
      (ready.size < nodes.length && now - this.#changedAt >= STALE_MS);
    [this.#ready, this.#listedAt] = [ready, now];
    if (hasChanged) this.#changedAt = now;
    return hasChanged;
  }
}
