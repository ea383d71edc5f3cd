/** The factors by which the running nodes' prices raise the estimates for new nodes. */

import { isGpuNode } from '../kubernetes/groups/instance-types.ts';
import { builtInType } from '../kubernetes/machines/built-in.ts';
import { archOfType, cloudOfType } from '../kubernetes/machines/names.ts';
import { isAlibabaSpot } from '../kubernetes/objects/capacity-type.ts';
import type { ClusterNode } from '../kubernetes/objects/node.ts';
import { DEFAULT_CURRENCY, type Snapshot } from '../model/snapshot.ts';
import { memoized } from '../model/values/memoized.ts';
import { estimateNode, RATES } from './estimate.ts';
import { sustainedUsePercent } from './sustained-use.ts';

/** To replace spot nodes or an unknown Arm family, an estimate must be cheaper by this factor. */
export const SAFETY_MARGIN = 1.2;

// A share is a spot price divided by the on-demand price of the same type.
const USUAL_SHARE = Number(RATES.spotPercent) / 100;
/** Spot estimates stay well below on-demand ones, or plans would replace overpriced spot nodes by on-demand nodes. */
const MAX_SHARE = 1 / SAFETY_MARGIN;
/** Alibaba's running spot nodes may take their on-demand row, so a lower cap would look like a saving. */
const MAX_ALIBABA_SHARE = 0.999;
/** Google's spot prices rarely exceed 60 % of the list price, and its on-demand prices start at 70 %. */
const OVERPRICED_SHARE = 2 / 3;

export interface PricedNode {
  readonly node: ClusterNode;
  readonly price: number;
  readonly isEstimated: boolean;
  readonly isList: boolean;
  /** For a spot node: the stated on-demand price of its type. */
  readonly onDemandPrice: number | undefined;
}

export class PriceLevels {
  /** The on-demand nodes of AWS, Azure and Google Cloud that have no GPU. */
  readonly #onDemandNodes: readonly PricedNode[];
  readonly #isInDollars: boolean;
  readonly #areListPrices: boolean;
  readonly #isMostlySpot: boolean;
  readonly #isMostlyUnknownArm: boolean;
  readonly #maxShare: number;
  /** The factor for the cluster's region and currency. */
  readonly #regionFactor: number | undefined;
  /** The share that running spot nodes pay, as a multiple of the usual share; 0 if none runs. */
  readonly #spotRatio: number;
  readonly #gpuSpotRatio: number;
  readonly #byDiscount = memoized((discount: number) => this.#onDemandFactor(discount));

  constructor(
    nodes: readonly PricedNode[],
    { currency = DEFAULT_CURRENCY }: Snapshot,
    areListPrices: boolean,
  ) {
    const onDemand = select(nodes, 'on-demand', false);
    const spot = select(nodes, 'spot', false);
    this.#onDemandNodes = onDemand.filter(({ node }) => cloudOfType(node.instanceType));
    const unknownArm = this.#onDemandNodes.filter(isUnknownArm).length;
    this.#isInDollars = currency === DEFAULT_CURRENCY;
    this.#areListPrices = areListPrices;
    this.#isMostlySpot = spot.length >= onDemand.length;
    this.#isMostlyUnknownArm = unknownArm > 0 && unknownArm >= this.#onDemandNodes.length / 2;
    this.#maxShare = nodes.some(({ node }) => isAlibabaSpot(node.labels)) ? MAX_ALIBABA_SHARE : MAX_SHARE;
    this.#regionFactor = this.#byDiscount(0);
    this.#spotRatio = spotRatio(spot, this.#regionFactor);
    this.#gpuSpotRatio = spotRatio(select(nodes, 'spot', true), this.#regionFactor) || this.#spotRatio;
  }

  /** The factor on a type's list price; undefined if nothing converts that to the currency of the nodes. */
  onDemand(instanceType?: string, os?: string): number | undefined {
    const factor = this.#byDiscount(this.#discountOf(instanceType, os));
    // Where most nodes are spot nodes, `MAX_SHARE` raises on-demand estimates instead of capping spot ones.
    const floor = this.#isMostlySpot ? ((this.spot(false) ?? 0) * USUAL_SHARE) / MAX_SHARE : 0;
    return factor && Math.max(factor, floor);
  }

  /** The factor on the usual spot share of a list price. */
  spot(hasGpu: boolean): number | undefined {
    const factor = this.#isMostlySpot ? this.#uncappedSpot(hasGpu) : this.spotFromStated(hasGpu);
    return this.#regionFactor && this.#regionFactor * factor;
  }

  /** The factor on the usual spot share of a stated on-demand price. */
  spotFromStated(hasGpu: boolean): number {
    return Math.min(this.#uncappedSpot(hasGpu), this.#maxShare / USUAL_SHARE);
  }

  hasSpotMargin(hasGpu: boolean): boolean {
    return this.#uncappedSpot(hasGpu) > 1;
  }

  get hasArmMargin(): boolean {
    return this.#isMostlyUnknownArm && (this.#regionFactor ?? 1) !== 1;
  }

  /** Whether the running spot nodes seem to have been given on-demand prices. */
  get isSpotOverpriced(): boolean {
    return this.#spotRatio * USUAL_SHARE > OVERPRICED_SHARE;
  }

  #uncappedSpot(hasGpu: boolean): number {
    return atLeastOne((hasGpu ? this.#gpuSpotRatio : this.#spotRatio) * SAFETY_MARGIN);
  }

  /** @param discount the sustained-use discount of the new type */
  #onDemandFactor(discount: number): number | undefined {
    if (!this.#isInDollars && !this.#onDemandNodes.some(isComparable)) return undefined;
    const ratio = medianRatio(this.#onDemandNodes, ({ node, price, isEstimated, isList }) => {
      // A stated price may include a sustained-use discount that the new type does not get.
      const own = isEstimated || isList ? 0 : this.#discountOf(node.instanceType, node.os);
      return (price / referencePrice(node)) * Math.max(1, (1 - discount) / (1 - own));
    });
    const factor = (ratio ?? 1) * (this.#isMostlyUnknownArm ? SAFETY_MARGIN : 1);
    return this.#isInDollars ? atLeastOne(factor) : factor;
  }

  #discountOf(instanceType?: string, os?: string): number {
    return this.#areListPrices || os === 'windows' ? 0 : Number(sustainedUsePercent(instanceType)) / 100;
  }
}

function select(nodes: readonly PricedNode[], capacityType: string, hasGpu: boolean): PricedNode[] {
  return nodes.filter(
    ({ node, price }) => price > 0 && node.capacityType === capacityType && hasGpu === isGpuNode(node),
  );
}

function spotRatio(nodes: readonly PricedNode[], regionFactor: number = Number.NaN): number {
  if (nodes.length === 0) return 0;
  const ratio = medianRatio(
    nodes,
    ({ node, price, onDemandPrice }) =>
      price / (onDemandPrice ? onDemandPrice * USUAL_SHARE : referencePrice(node) * regionFactor),
  );
  // In another currency, the discount may be unknown. It counts as none, because the usual one would invent a saving.
  return ratio ?? 1 / USUAL_SHARE;
}

/** The flat rate is an x86 price. It overprices such a node, so older Arm families would look cheaper. */
function isUnknownArm({ node: { instanceType = '' } }: PricedNode): boolean {
  return archOfType(instanceType) === 'arm64' && !builtInType(instanceType);
}

/** Whether the node has a real price, and a list price to compare it with. */
function isComparable({ node, isEstimated, onDemandPrice }: PricedNode): boolean {
  return !isEstimated && Boolean(onDemandPrice ?? builtInType(node.instanceType));
}

function referencePrice(node: ClusterNode): number {
  return Number(estimateNode(node)?.amount);
}

/**
 * The ratio of the median node. Comparable nodes give the ratio for all others, but never lower an estimate.
 * @param ratioOf a node's price as a multiple of its estimate, or NaN
 */
function medianRatio(
  nodes: readonly PricedNode[],
  ratioOf: (node: PricedNode) => number,
): number | undefined {
  const rated = nodes.map((each) => ({ ...each, ratio: ratioOf(each) })).filter(({ ratio }) => ratio > 0);
  const known = median(rated.filter(isComparable).map(({ ratio }) => ratio));
  return median(rated.map(({ ratio, isEstimated }) => Math.max(known ?? ratio, isEstimated ? ratio : 0)));
}

function median(values: readonly number[]): number | undefined {
  return values.toSorted((a, b) => a - b).at(values.length >> 1);
}

/** A discount on the running types need not cover other types, but a more expensive region affects them all. */
function atLeastOne(factor: number): number {
  return Math.max(1, factor);
}
