import type { Facts } from '../../model/snapshot/facts.ts';
import type { SnapshotWarningCode, Warnings } from '../warnings.ts';

/** Records the nodes that hold room for pods that do not run yet, and warns of each. */
export class FuturePlaces {
  readonly #warnings: Warnings;
  readonly #held = new Map<string, Set<string>>();
  readonly #unplaced = new Set<string>();

  constructor(warnings: Warnings) {
    this.#warnings = warnings;
  }

  hold(code: SnapshotWarningCode, owner: string, node: string | undefined): void {
    this.#warnings.add(code, owner, node);
    if (node !== undefined) this.#held.set(owner, (this.#held.get(owner) ?? new Set()).add(node));
  }

  /** Some of the owner's pods have no room. */
  lack(owner: string): void {
    this.#warnings.add('no-future-room', owner);
    this.#unplaced.add(owner);
  }

  get nodes(): Set<string> {
    return new Set([...this.#held.values()].flatMap((names) => [...names]));
  }

  get facts(): Facts {
    return {
      futurePods: Array.from(this.#held, ([subject, names]) => ({ subject, nodes: [...names] })),
      unplacedOwners: [...this.#unplaced],
    };
  }
}
