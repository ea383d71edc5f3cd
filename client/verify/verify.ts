import { carriedBy, underRules } from '../../src/later-checks/under-rules.ts';
import { billFor } from '../../src/model/check/bill.ts';
import { indexSnapshot } from '../../src/model/check/indexed-snapshot.ts';
import { limitsMet } from '../../src/model/check/missed-limits.ts';
import { formatMoney, money } from '../../src/model/decimal.ts';
import { withStandIns } from '../../src/model/network/externals.ts';
import { nodesToRemove } from '../../src/model/plan/removable.ts';
import { isItemized } from '../../src/model/plan/statement.ts';
import type { Plan } from '../../src/model/plan.ts';
import {
  byName,
  countsOf,
  occupiedNodes,
  sortedRecord,
  totalReplicas,
} from '../../src/model/snapshot/placement.ts';
import { type Node, type Snapshot, workloadKey } from '../../src/model/snapshot.ts';
import { withNetwork } from '../../src/network/with-network.ts';
import { replicasByNode } from '../cluster/replicas-by-node.ts';

/** How the cluster compares with an applied plan. */
export interface Verification {
  /**
   * `achieved`: all emptied nodes are gone, and the cluster costs no more than planned. `unknown`: prices are
   * missing.
   */
  readonly outcome: 'achieved' | 'missed' | 'unknown';
  readonly emptied: readonly EmptiedNode[];
  /** Per hour, in decimals of the currency. */
  readonly cost: {
    readonly currency: string;
    readonly before: string;
    readonly promised: string;
    /**
     * The price of the nodes in use, and of the remaining nodes that were in use before the plan. With
     * `withoutPrice`, it is a lower bound.
     */
    readonly now: string;
    /** Billed nodes without a known price. Nodes that had none at planning are in no cost. */
    readonly withoutPrice: readonly string[];
  };
  /**
   * For a plan with commitments or traffic prices: the whole bill, which then decides the outcome. Traffic is priced
   * for the pods as they are, at the planned volumes. `now` is absent if the plan had commitments and the prices lack them.
   */
  readonly bill?: { readonly before: string; readonly promised: string; readonly now?: string };
  /** The latency limits of the plan's calls and paths, for the pods as they are. They do not decide the outcome. */
  readonly limits?: { readonly total: number; readonly met: number; readonly missed: readonly string[] };
  /** Nodes added since the plan. They may have replaced an emptied one. */
  readonly added: readonly string[];
  /** Replicas of all workloads. */
  readonly replicas: { readonly planned: number; readonly now: number };
  /** The workloads that the plan moves, with their replicas by node. */
  readonly workloads: readonly {
    readonly workload: string;
    readonly planned: Readonly<Record<string, number>>;
    readonly now: Readonly<Record<string, number>>;
  }[];
}

export interface EmptiedNode {
  readonly node: string;
  readonly state: 'gone' | 'empty' | 'in-use';
  /** The replicas on it now. */
  readonly replicas: number;
  /** Set if it was reopened because its autoscaler did not remove it in time. */
  readonly hasOutstayed?: true;
}

/** Compares an applied plan with the current cluster. @param snapshot priced from the same source as the plan */
export function verify(plan: Plan, snapshot: Snapshot, outstayed: readonly string[] = []): Verification {
  const running = replicasByNode(snapshot);
  const existing = new Set(snapshot.nodes.map(({ name }) => name));
  const emptied = [
    ...new Set(plan.slots.flatMap((slot) => slot.emptied)).intersection(new Set(nodesToRemove(plan))),
  ].sort(byName);
  const states = emptied.map((node): EmptiedNode => {
    const replicas = running.get(node) ?? 0;
    const state = replicas > 0 ? 'in-use' : existing.has(node) ? 'empty' : 'gone';
    return { node, state, replicas, ...(outstayed.includes(node) && { hasOutstayed: true }) };
  });
  const cost = costNow(plan, snapshot);
  const bill = billNow(plan, snapshot);
  const known = nodesOf(plan);
  const limits = limitsMet(indexSnapshot(withStandIns(underRules(snapshot, carriedBy(plan)))));
  return {
    outcome: outcomeOf(states, { ...cost, ...(bill && { now: undefined, ...bill }) }),
    emptied: states,
    cost,
    ...(bill && { bill }),
    ...(limits.total > 0 && { limits }),
    added: [...existing].filter((node) => !known.has(node)).sort(byName),
    replicas: {
      planned: plan.placement
        .flatMap(({ nodes }) => Object.values(nodes))
        .reduce((sum, each) => sum + each, 0),
      now: totalReplicas(snapshot.workloads),
    },
    workloads: moved(plan, snapshot),
  };
}

function outcomeOf(
  emptied: readonly EmptiedNode[],
  { now, promised, withoutPrice }: Omit<Verification['cost'], 'now'> & { now: string | undefined },
): Verification['outcome'] {
  // The known prices alone may already exceed the promise.
  if (emptied.some(({ state }) => state !== 'gone') || money(now ?? 0) > money(promised)) return 'missed';
  return withoutPrice.length > 0 || now === undefined ? 'unknown' : 'achieved';
}

/** Nodes that were empty at the time of the plan are in none of its costs, so they count here only once they are used. */
function paidNodes({ returnable }: Plan, snapshot: Snapshot): Node[] {
  const occupied = occupiedNodes(snapshot);
  const idle = new Set(returnable.map(({ node }) => node));
  return snapshot.nodes.filter(({ name }) => occupied.has(name) || !idle.has(name));
}

function billNow(plan: Plan, snapshot: Snapshot): Verification['bill'] {
  if (!isItemized(plan.bill)) return undefined;
  const { before, after: promised, commitments, traffic } = plan.bill;
  if (commitments && !snapshot.commitments?.length) return { before, promised };
  const { trafficPrices, ...network } = plan.traffic ?? {};
  // A plan of an earlier release has no volumes, so its traffic counts as planned.
  const unpriced = trafficPrices ? 0n : money(traffic?.after ?? 0);
  const now =
    billFor({ ...withNetwork(snapshot, network), trafficPrices }, paidNodes(plan, snapshot)) + unpriced;
  return { before, promised, now: formatMoney(now) };
}

function costNow(plan: Plan, snapshot: Snapshot): Verification['cost'] {
  const { cost } = plan;
  const unknownThen = new Set(plan.unpriced);
  const paid = paidNodes(plan, snapshot);
  const prices = paid.map(({ pricePerHour }) => (pricePerHour === undefined ? 0n : money(pricePerHour)));
  return {
    currency: cost.currency,
    before: cost.before,
    promised: cost.after,
    now: formatMoney(prices.reduce((sum, price) => sum + price, 0n)),
    withoutPrice: paid
      .filter(({ name, pricePerHour }) => pricePerHour === undefined && !unknownThen.has(name))
      .map(({ name }) => name)
      .sort(byName),
  };
}

/** The nodes that existed when the plan was made, in use or empty. */
function nodesOf({ placement, slots, returnable, options, reserve }: Plan): Set<string> {
  return new Set([
    ...(options.keep?.nodes ?? []),
    ...(reserve?.nodes.map(({ node }) => node) ?? []),
    ...placement.flatMap(({ nodes }) => Object.keys(nodes)),
    ...slots.flatMap(({ moves }) => moves.map(({ from }) => from)),
    ...returnable.map(({ node }) => node),
  ]);
}

function moved({ slots, placement }: Plan, snapshot: Snapshot): Verification['workloads'] {
  const moving = new Set(slots.flatMap(({ moves }) => moves.map(({ workload }) => workload)));
  const now = new Map(snapshot.workloads.map((workload) => [workloadKey(workload), countsOf(workload)]));
  return placement
    .filter(({ workload }) => moving.has(workload))
    .map(({ workload, nodes }) => ({
      workload,
      planned: nodes,
      now: sortedRecord([...(now.get(workload) ?? [])]),
    }));
}
