/** Counts the devices that pods claim as extended resources, so that the solver and the checker need no rule for them. */

import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { LIMITS } from '../../model/limits.ts';
import { mismatchOf } from '../../model/scheduling/node-selection.ts';
import { byName } from '../../model/snapshot/placement.ts';
import type { AddOns } from '../input/add-ons.ts';
import { type Amounts, NO_AMOUNTS, ONE, plus } from '../input/amounts.ts';
import type { Dump } from '../input/dump.ts';
import { hasClaims } from '../objects/claims.ts';
import type { ClusterNode } from '../objects/node.ts';
import { type ClaimPin, isClaimPin, type Reason } from '../objects/pin-reasons.ts';
import { type ClusterPod, MANIFEST_OWNER } from '../objects/pod.ts';
import type { Warnings } from '../warnings.ts';
import { type Demand, DeviceInventory } from './inventory.ts';
import { quotaPins } from './quotas.ts';
import { heldBy, isAllocated } from './requests.ts';

export interface CountedDevices {
  /** The node with its devices among its allocatable resources. */
  offering(node: ClusterNode): ClusterNode;
  /** The pod with its devices among its requests, or else with the pin that says why they cannot be counted. */
  counted(pod: ClusterPod): ClusterPod;
}

interface Sources {
  readonly dump: Dump;
  readonly addOns: AddOns;
  readonly nodes: readonly ClusterNode[];
  /** All unfinished pods. */
  readonly pods: readonly ClusterPod[];
  /** The pods of templates for which a plan holds room, each with the name of its owner. */
  readonly future: () => readonly { title: string; pod: ClusterPod }[];
}

const NEEDED = ['ResourceClaim', 'ResourceSlice', 'DeviceClass'] as const;
/** Each kind in use is a resource. This leaves half of a snapshot's limit to the others. */
const MOST_KINDS = LIMITS.resources / 2;
const UNCOUNTED: CountedDevices = { offering: (node) => node, counted: (pod) => pod };

const usesClaims = ({ object }: ClusterPod): boolean => hasClaims(object.claimed.raw);

export function countDevices(sources: Sources, warnings: Warnings): CountedDevices {
  const { addOns, pods } = sources;
  // Without a claim that proves a kind, nothing can be counted.
  const isProven = pods.some((pod) => pod.nodeName !== undefined && usesClaims(pod));
  if (!isProven && !addOns.all('ResourceClaim').some(isHandedOn)) return UNCOUNTED;
  const missing = NEEDED.filter((kind) => addOns.all(kind).length === 0);
  if (missing.length === 0) return new DeviceCount(sources);
  warnings.add('devices-unknown', missing.join(', '));
  return UNCOUNTED;
}

/** Why the devices of a bound pod cannot be counted. Undefined if any others of their kinds would do for its replacement. */
export function claimPinOf(
  pod: ClusterPod,
  node: ClusterNode,
  inventory: DeviceInventory,
): ClaimPin | undefined {
  const claims = inventory.claimsOf(pod);
  if (!claims.every(isAllocated)) return 'resource-claims';
  const outdated = claims.map((claim) => inventory.outdatedPin(claim)).find(Boolean);
  if (outdated) return outdated;
  const demands = inventory.demandsOf(pod);
  if (typeof demands === 'string') return demands;
  if (!inventory.isRepeatable(pod)) return 'claim-changed';
  const stocks = new Set<unknown>(inventory.stocksOn(node));
  const isCounted = claims
    .flatMap(heldBy)
    .every(({ id }) => stocks.has(inventory.stockOf(id)) && !inventory.isTainted(id));
  return isCounted ? undefined : 'devices-uncounted';
}

/** Whether a bound pod may hold any device of its node. One that is terminating has given up a claim that is gone. */
export function hidesDevices(pod: ClusterPod, inventory: DeviceInventory): boolean {
  return pod.nodeName !== undefined && !pod.isTerminating && !inventory.claimsOf(pod).every(isAllocated);
}

class DeviceCount implements CountedDevices {
  readonly #inventory: DeviceInventory;
  readonly #nodes: readonly ClusterNode[];
  readonly #hosted: ReadonlyMap<string | undefined, readonly ClusterPod[]>;
  readonly #held = new Map<ClusterPod, Amounts>();
  readonly #pins = new Map<ClusterPod, Reason>();
  readonly #offered = new Map<string, Amounts>();
  /** Set if nothing is counted: a pod that waits, or will, asks for an unknown kind, or too many kinds are in use. */
  readonly #pinOfAll: Reason | undefined;

  constructor({ dump, addOns, nodes, pods, future }: Sources) {
    const inventory = new DeviceInventory(addOns);
    this.#inventory = inventory;
    this.#nodes = nodes;
    this.#hosted = Map.groupBy(pods, ({ nodeName }) => nodeName);
    const countedClaims = new Set(addOns.all('ResourceClaim').filter(isHandedOn));
    for (const node of nodes) this.#count(node, countedClaims);
    const pending = (this.#hosted.get(undefined) ?? []).filter(({ isTerminating }) => !isTerminating);
    const unknown = [...pending.map((pod) => ({ title: `Pod ${pod.object.key}`, pod })), ...future()].find(
      ({ pod }) => !this.#asked(pod),
    );
    const kinds = new Set(this.#held.values().flatMap((amounts) => amounts.keys()));
    this.#pinOfAll =
      kinds.size > MOST_KINDS
        ? { code: 'devices-uncounted' }
        : unknown && { code: 'devices-awaited', object: unknown.title };
    const added = pending.filter(({ controllers }) => controllers[0]?.kind === MANIFEST_OWNER);
    const asking = [...this.#held.keys().filter(({ isTerminating }) => !isTerminating), ...added].flatMap(
      (pod) => {
        const demands = inventory.demandsOf(pod);
        return typeof demands === 'string' || demands.length === 0 ? [] : [[pod, demands] as const];
      },
    );
    for (const [pod, reason] of quotaPins(dump, inventory, new Map(asking))) this.#pins.set(pod, reason);
  }

  offering(node: ClusterNode): ClusterNode {
    const devices = this.#pinOfAll ? undefined : this.#offered.get(node.name);
    return devices?.size ? { ...node, allocatable: plus(node.allocatable, devices) } : node;
  }

  counted(pod: ClusterPod): ClusterPod {
    const pin = this.#pins.get(pod);
    if (pod.nodeName === undefined) {
      const requests = this.#pinOfAll || pin ? undefined : this.#asked(pod);
      return requests ? { ...withPin(pod, undefined), requests } : pod;
    }
    const held = this.#held.get(pod);
    if (!held) return pin ? withPin(pod, pin) : pod;
    return this.#pinOfAll
      ? withPin(pod, this.#pinOfAll)
      : { ...withPin(pod, pin), requests: plus(pod.requests, held) };
  }

  /** A node offers the devices that are free, and those of its pods that count them. @param counted gets their claims */
  #count(node: ClusterNode, counted: Set<JsonRecord>): void {
    const inventory = this.#inventory;
    const users = (this.#hosted.get(node.name) ?? []).filter(usesClaims);
    const isHidden = users.some((pod) => hidesDevices(pod, inventory));
    for (const pod of users) {
      const code = claimPinOf(pod, node, inventory) ?? (isHidden ? 'resource-claims' : undefined);
      if (code) {
        this.#pins.set(pod, { code });
        continue;
      }
      const claims = inventory.claimsOf(pod).filter(isAllocated);
      for (const claim of claims) counted.add(claim);
      this.#held.set(
        pod,
        sumOf(claims.flatMap(heldBy).map(({ id }) => [`${inventory.stockOf(id)?.resource}`, 1])),
      );
    }
    const stocks = isHidden ? [] : inventory.stocksOn(node);
    this.#offered.set(
      node.name,
      sumOf(stocks.map((stock) => [stock.resource, inventory.freeIn(stock, counted)])),
    );
  }

  /** The requests of a pod without a node, with its devices. Undefined if their kind is unknown. */
  #asked(pod: ClusterPod): Amounts | undefined {
    const demands = this.#inventory.demandsOf(pod);
    if (typeof demands === 'string') return undefined;
    // The devices of a pod that is being bound are taken already.
    const claims = this.#inventory.claimsOf(pod);
    if (demands.length === 0 || (claims.length > 0 && claims.every(isAllocated))) return pod.requests;
    const requests = new Map(pod.requests);
    for (const demand of demands) {
      const resource = this.#likeliest(pod, demand);
      if (resource === undefined) return undefined;
      if (resource === demand.askedAs) continue;
      requests.delete(demand.askedAs ?? '');
      requests.set(resource, (requests.get(resource) ?? 0n) + BigInt(demand.count) * ONE);
    }
    return requests;
  }

  /** Of the resources that would suit the pod, the one of which a node that it may use has the most to spare. */
  #likeliest(pod: ClusterPod, { resources, askedAs = '' }: Demand): string | undefined {
    const hasPlugin = this.#nodes.some(({ allocatable }) => allocatable.get(askedAs));
    const [first, ...others] = [...(hasPlugin ? [askedAs] : []), ...[...resources].sort(byName)];
    if (others.length === 0) return first;
    const open = this.#nodes.filter(
      (node) => node.ready && !node.unschedulable && !mismatchOf(pod.demands, node),
    );
    const mostOf = (resource: string): number =>
      open.reduce((most, node) => Math.max(most, this.#spare(node, resource)), -1);
    return others.reduce((best, resource) => (mostOf(resource) > mostOf(best) ? resource : best), first);
  }

  /** Negative if the node does not offer the resource. */
  #spare({ name, allocatable }: ClusterNode, resource: string): number {
    const offered = this.#offered.get(name)?.get(resource) ?? allocatable.get(resource) ?? -ONE;
    const amountOf = (pod: ClusterPod): bigint =>
      this.#held.get(pod)?.get(resource) ?? pod.requests.get(resource) ?? 0n;
    return Number((this.#hosted.get(name) ?? []).reduce((left, pod) => left - amountOf(pod), offered) / ONE);
  }
}

/** A what-if marks the claims of the pods that it replaces. They still prove a kind, but take no device. */
function isHandedOn(claim: JsonRecord): boolean {
  return recordsIn(recordAt(claim, 'metadata')['ownerReferences']).some(
    ({ kind }) => kind === MANIFEST_OWNER,
  );
}

function withPin(pod: ClusterPod, pin: Reason | undefined): ClusterPod {
  return { ...pod, reasons: [...pod.reasons.filter((reason) => !isClaimPin(reason)), ...(pin ? [pin] : [])] };
}

function sumOf(counts: readonly (readonly [resource: string, count: number])[]): Amounts {
  return counts.reduce(
    (sum, [resource, count]) => plus(sum, new Map([[resource, BigInt(count) * ONE]])),
    NO_AMOUNTS,
  );
}
