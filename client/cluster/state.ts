import type { JsonRecord } from '../../src/input/record.ts';
import { readNodes } from '../../src/kubernetes/groups/templates.ts';
import { type ClusterSnapshot, type Given, toSnapshot } from '../../src/kubernetes/to-snapshot.ts';
import { inDocumentOrder } from '../../src/model/input/document-order.ts';
import type { Options } from '../../src/model/options.ts';
import type { PlanClaim } from '../../src/model/plan.ts';
import { notesIn } from '../../src/model/snapshot/notes.ts';
import { ErrorList } from '../../src/model/values/error-list.ts';
import { plannedPlaces } from '../../src/model/warnings/future-places.ts';
import { ObjectIndex } from '../../src/planning/object-index.ts';
import { withCurrentUsage, withGroupLabels, withServices } from '../../src/planning/prepare.ts';
import type { GivenPrices } from '../../src/prices/format.ts';
import { Failure } from '../terminal/failure.ts';
import { objectErrorText } from '../terminal/input-errors.ts';
import type { Collected } from './collect.ts';

/** A cluster's objects and their snapshot. */
export interface ClusterState extends ClusterSnapshot {
  readonly collected: Collected;
  /** Objects of kinds that are not collected. Only `seen` and `read` set it. */
  readonly addOns?: readonly JsonRecord[];
  readonly origin?: 'cluster' | 'dump' | 'snapshot';
  /** The context and server of a live cluster. */
  readonly title?: string;
  /** The options that a snapshot file holds. */
  readonly options?: Options;
  /** NodePools and Cluster Autoscaler's status: of a dump from `seen`, and of a cluster from `prepareLive`. */
  readonly nodeGroups?: readonly JsonRecord[];
}

/**
 * @param title names the objects' source in errors
 * @param addOns NodePools, VPAs and other objects of kinds that are not collected
 * @throws Failure if an object is invalid
 */
export function read(
  collected: Collected,
  prices: Given & GivenPrices,
  title: string,
  addOns: readonly JsonRecord[] = [],
): ClusterState {
  const errors = new ErrorList();
  const { objects } = collected;
  const cluster = toSnapshot(
    objects,
    { ...prices, nodeGroups: [...(prices.nodeGroups ?? []), ...addOns] },
    errors,
  );
  if (errors.total > 0)
    throw new Failure(objectErrorText(title, inDocumentOrder({ objects }, '', [errors])), 2);
  const index = new ObjectIndex({ items: [...objects.items, ...addOns] });
  const snapshot = prices.readsUsage ? withCurrentUsage(cluster.snapshot, index) : cluster.snapshot;
  const { workloads } = withServices(snapshot.workloads, index, readNodes(collected.all('Node')));
  return { ...cluster, snapshot: { ...snapshot, workloads }, collected, addOns };
}

/** Restores the node labels that pools select by, which snapshots otherwise omit. */
export function withPoolLabels(cluster: ClusterState, pools: Options['pools'] = []): ClusterState {
  const nodes = readNodes(cluster.collected.all('Node'));
  return { ...cluster, snapshot: withGroupLabels(cluster.snapshot, nodes, pools) };
}

/** The settings that read a cluster as it was read for this plan. */
export function assumedBy({
  assumptions = {},
  rules,
  warnings,
  slots = [],
}: Partial<PlanClaim>): GivenPrices {
  const places = plannedPlaces({ warnings, slots });
  const { estimatedPrices } = assumptions;
  const { ignoresResizes, ignoresFaults, readsUsage } = notesIn({ warnings });
  const unpin = ignoresResizes ? [...(assumptions.unpin ?? []), 'resized' as const] : assumptions.unpin;
  return {
    ...(estimatedPrices && { estimatePrices: true }),
    ...(unpin && { unpin }),
    ...(readsUsage && { readsUsage }),
    ...(ignoresFaults && { ignoresFaults }),
    ...(places && { plannedPlaces: places }),
    ...(rules?.emptyDirs && { emptyDirs: rules.emptyDirs }),
  };
}
