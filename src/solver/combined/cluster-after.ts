/** The cluster after a plan with `makeRoom`, as a request for the room that the reserve needs there. */

import { applyPlan } from '../../model/apply-plan.ts';
import { canonicalForRequest } from '../../model/canonical.ts';
import { inForce, targetNodes } from '../../model/options/in-force.ts';
import { openedName, poolNameOf } from '../../model/options/openable.ts';
import { type Options, type ResolvedOptions, resolveOptions } from '../../model/options.ts';
import { withPlacedPods } from '../../model/plan/with-places.ts';
import type { Plan } from '../../model/plan.ts';
import { missingNodes } from '../../model/request/missing-nodes.ts';
import { unusedNodes } from '../../model/request/spare-market.ts';
import type { OpenablePool } from '../../model/snapshot/node-groups.ts';
import { occupiedNodes } from '../../model/snapshot/placement.ts';
import { outageLevels, type ReserveParts, withoutLevels } from '../../model/snapshot/reserve.ts';
import type { Snapshot } from '../../model/snapshot.ts';

/** The plan's new nodes exist in that cluster under their names, so its pools need other names. */
const SUFFIX = '-more';
/** Up to this many pools each offer a spare. More would slow the choice of spares after every schedule. */
const FEW_POOLS = 12;

export class ClusterAfter {
  readonly snapshot: Snapshot;
  readonly #options: Options & { openable: OpenablePool[] };
  readonly #outages: Record<string, boolean>;
  readonly #otherParts: ReserveParts;

  /** @param given in canonical form @param options with the pools as the problem lists them */
  constructor(given: Snapshot, options: ResolvedOptions, plan: Plan) {
    const used = occupiedNodes(given).union(new Set(targetNodes(plan)));
    const drained = new Set(options.drain?.nodes);
    const all = inForce(given, options, used);
    const nodes = all.nodes
      .filter(({ name, billedWhenEmpty }) => used.has(name) || billedWhenEmpty !== false)
      .map((node) => ({
        ...node,
        billedWhenEmpty: true,
        ...(drained.has(node.name) && { unschedulable: true }),
      }));
    const openable = (options.openable ?? [])
      .map((pool) => ({ ...pool, name: pool.name + SUFFIX, count: unusedNodes(pool, used).length }))
      .filter(({ count }) => count > 0);
    const { repair, keepSpread, spreadLevel, spreadExceptions, headroom } = options;
    this.#options = { repair, openable, keepSpread, spreadLevel, spreadExceptions, headroom };
    this.#outages = Object.fromEntries(outageLevels(options.reserve).map((level) => [`${level}Loss`, true]));
    const { rent: _, ...parts } = withoutLevels(options.reserve ?? {});
    this.#otherParts = parts;
    const running = withPlacedPods(applyPlan({ ...all, nodes }, plan), plan).snapshot;
    this.snapshot = canonicalForRequest(running, this.#options);
  }

  /**
   * The options of a repair that rents the room for the outages.
   * @param kept the nodes that it may not remove
   * @param newNodes the spares that it may rent; by default, a generous choice
   */
  repair(kept: readonly string[], newNodes?: string[]): ResolvedOptions {
    const asked = { ...this.#options, keep: { nodes: [...kept] }, reserve: this.#outages };
    const spares = newNodes ?? missingNodes(this.snapshot, resolveOptions(this.snapshot, asked));
    return resolveOptions(this.snapshot, { ...asked, reserve: { ...this.#outages, newNodes: spares } });
  }

  /**
   * As `repair`, for every part of the reserve.
   * @param enough spares with which the other parts hold, under the names that they have here
   */
  wholeRepair(kept: readonly string[], enough: readonly string[]): ResolvedOptions {
    const options = this.repair(kept);
    if (Object.keys(this.#otherParts).length === 0) return options;
    const { openable } = this.#options;
    const ofPools = openable.length <= FEW_POOLS ? openable.map(({ name }) => openedName(name, 1)) : [];
    const newNodes = [...new Set([...(options.reserve?.newNodes ?? []), ...enough, ...ofPools])].sort();
    return { ...options, reserve: { ...this.#otherParts, ...this.#outages, newNodes } };
  }
}

/** The request's pool of a new node, whether the plan has opened it or the cluster after it offers it. */
export function ownPoolOf(node: string, isOffered: boolean): string {
  return isOffered ? poolNameOf(node).slice(0, -SUFFIX.length) : poolNameOf(node);
}

/** The names under which the cluster after the plan offers as many nodes of each pool. */
export function asOffered(nodes: readonly string[]): string[] {
  return [...Map.groupBy(nodes, poolNameOf)].flatMap(([pool, own]) =>
    own.map((_, i) => openedName(pool + SUFFIX, i + 1)),
  );
}
