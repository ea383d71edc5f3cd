import { formatMoney, money } from '../../src/model/decimal.ts';
import type { Plan } from '../../src/model/plan.ts';
import {
  byName,
  countReplicas,
  countsOf,
  occupiedNodes,
  sortedRecord,
} from '../../src/model/replicas/placement.ts';
import { nodesToRemove } from '../../src/model/scheduling/removable.ts';
import { type Snapshot, workloadKey } from '../../src/model/snapshot.ts';
import { replicasByNode } from '../cluster/replicas-by-node.ts';

/** What has come of a plan. */
export interface Verification {
  /** `achieved`: all nodes that it emptied are gone, and the cluster costs no more than it said. `unknown`: prices are missing. */
  readonly outcome: 'achieved' | 'missed' | 'unknown';
  readonly emptied: readonly EmptiedNode[];
  /** Per hour, in decimals of the currency. */
  readonly cost: {
    readonly currency: string;
    readonly before: string;
    readonly promised: string;
    /** Of nodes in use, and of all that are there and were not empty before the plan. With `withoutPrice`, it is at least this. */
    readonly now: string;
    /** Nodes that cost something now, nobody knows what. Those without a price at the time of the plan are in none of the costs. */
    readonly withoutPrice: readonly string[];
  };
  /** Nodes that came since: an emptied one may have been replaced. */
  readonly added: readonly string[];
  /** Of all workloads. */
  readonly replicas: { readonly planned: number; readonly now: number };
  /** Those of which replicas were to move. Numbers of replicas by node. */
  readonly workloads: readonly {
    readonly workload: string;
    readonly planned: Readonly<Record<string, number>>;
    readonly now: Readonly<Record<string, number>>;
  }[];
}

export interface EmptiedNode {
  readonly node: string;
  readonly state: 'gone' | 'empty' | 'in-use';
  /** That run there now. */
  readonly replicas: number;
}

/** Compares a plan that was carried out with the cluster as it is now. @param snapshot with prices from where the plan had them */
export function verify(plan: Plan, snapshot: Snapshot): Verification {
  const running = replicasByNode(snapshot);
  const existing = new Set(snapshot.nodes.map(({ name }) => name));
  const emptied = [
    ...new Set(plan.slots.flatMap((slot) => slot.emptied)).intersection(new Set(nodesToRemove(plan))),
  ].sort(byName);
  const states = emptied.map((node): EmptiedNode => {
    const replicas = running.get(node) ?? 0;
    return { node, state: replicas > 0 ? 'in-use' : existing.has(node) ? 'empty' : 'gone', replicas };
  });
  const cost = costNow(plan, snapshot);
  const known = nodesOf(plan);
  return {
    outcome: outcomeOf(states, cost),
    emptied: states,
    cost,
    added: [...existing].filter((node) => !known.has(node)).sort(byName),
    replicas: {
      planned: plan.placement
        .flatMap(({ nodes }) => Object.values(nodes))
        .reduce((sum, each) => sum + each, 0),
      now: snapshot.workloads.reduce((sum, workload) => sum + countReplicas(workload), 0),
    },
    workloads: moved(plan, snapshot),
  };
}

function outcomeOf(emptied: readonly EmptiedNode[], cost: Verification['cost']): Verification['outcome'] {
  // What is known may be too much already.
  if (emptied.some(({ state }) => state !== 'gone') || money(cost.now) > money(cost.promised))
    return 'missed';
  return cost.withoutPrice.length > 0 ? 'unknown' : 'achieved';
}

/** As the plan counts: nodes that were empty then are in no cost of it, so they are in none here while they still are. */
function costNow({ cost, returnable, warnings }: Plan, snapshot: Snapshot): Verification['cost'] {
  const occupied = occupiedNodes(snapshot);
  const idle = new Set(returnable.map(({ node }) => node));
  const unknownThen = new Set(
    warnings.flatMap(({ code, subject }) => (code === 'no-price' ? [subject] : [])),
  );
  const paid = snapshot.nodes.filter(({ name }) => occupied.has(name) || !idle.has(name));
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

/** All that the cluster had when the plan was made: what hosted something, and what was empty. */
function nodesOf({ placement, slots, returnable }: Plan): Set<string> {
  return new Set([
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
