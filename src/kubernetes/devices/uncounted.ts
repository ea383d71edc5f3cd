/** A device that Restow cannot count is no target for a claim. But it may be the room that a claim would find. */

import type { AddOns } from '../input/add-ons.ts';
import { deviceAmounts, hasClaims } from '../objects/claims.ts';
import type { ClusterNode } from '../objects/node.ts';
import { isClaimPin } from '../objects/pin-reasons.ts';
import type { ClusterPod } from '../objects/pod.ts';
import { claimsOf } from './inventory.ts';
import { heldBy } from './requests.ts';
import { publishedDrivers } from './slices.ts';

export function claimsDevice({ object, controllers }: ClusterPod): boolean {
  return controllers[0]?.kind !== 'DaemonSet' && hasClaims(object.claimed.raw);
}

export function hasPinnedClaim({ reasons }: ClusterPod): boolean {
  return reasons.some(isClaimPin);
}

/** Pods with claims. */
interface Users {
  readonly types: ReadonlySet<string | undefined>;
  readonly drivers: ReadonlySet<unknown>;
}

export class UncountedDevices {
  readonly #published: ReadonlyMap<unknown, ReadonlySet<unknown>>;
  readonly #all: Users;
  readonly #pinned: Users;
  /** The distinct sets of resources that counted pods hold. */
  readonly #held: readonly string[][];

  /** @param nodes and pods with the devices that were counted */
  constructor(addOns: AddOns, nodes: readonly ClusterNode[], pods: readonly ClusterPod[]) {
    const types = new Map(nodes.map(({ name, instanceType }) => [name, instanceType]));
    const users = pods.filter((pod) => types.has(pod.nodeName ?? '') && claimsDevice(pod));
    const summary = (some: readonly ClusterPod[]): Users => ({
      types: new Set(some.map(({ nodeName = '' }) => types.get(nodeName))),
      drivers: new Set(
        some
          .flatMap((pod) => claimsOf(pod, addOns).flatMap((claim) => heldBy(claim ?? {})))
          .map(({ driver }) => driver),
      ),
    });
    const held = users.map(({ requests }) => [...deviceAmounts(requests).keys()].sort());
    this.#published = publishedDrivers(addOns.all('ResourceSlice'));
    this.#all = summary(users);
    this.#pinned = summary(users.filter(hasPinnedClaim));
    this.#held = [...new Map(held.map((kinds) => [kinds.join(), kinds])).values()].filter(
      ({ length }) => length > 0,
    );
  }

  /** Whether the node's slices list devices of a driver that pods use. */
  publishes({ name }: ClusterNode, { drivers } = this.#all): boolean {
    return this.#published.get(name)?.isDisjointFrom(drivers) === false;
  }

  /** Whether the node may have devices for the pods with claims, although it offers no kind that these hold. */
  hidesRoom(node: ClusterNode): boolean {
    const { instanceType, allocatable } = node;
    const isAlike = instanceType !== undefined && this.#all.types.has(instanceType);
    return (
      (isAlike || this.publishes(node)) &&
      !this.#held.some((kinds) => kinds.every((resource) => allocatable.has(resource)))
    );
  }

  /** Whether the node may have devices that no test of the reserve sees, or that pinned claims could need. */
  isUntested(node: ClusterNode): boolean {
    const { instanceType } = node;
    // Without slices, nothing tells which nodes of no type have devices.
    const isTyped = instanceType !== undefined || this.#published.size === 0;
    const isOfPinned = isTyped && this.#pinned.types.has(instanceType);
    return isOfPinned || this.publishes(node, this.#pinned) || this.hidesRoom(node);
  }
}
