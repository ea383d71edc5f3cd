/** Expands a problem into the `Instance` that branch and price works on, with one item per replica. */
import { mayArrive, type Problem, released } from '../../model/problem.ts';
import type { Instance, Weights } from './instance-types.ts';
import { itemRules } from './item-rules.ts';
import { latencyOf } from './latency.ts';
import { domainLimits, nodeLimits } from './placement-limits.ts';

export function weightsOf(problem: Problem): Weights {
  if (problem.objective === 'weighted') return { price: 1, move: problem.alpha, slot: problem.alpha };
  const radix = problem.movableReplicas + 1;
  return { price: radix * radix, move: radix, slot: 1 };
}

/** Without latency limits, locations do not matter. Merging them lets equal nodes of different locations share a bin. */
function withoutLocations(problem: Problem): Problem {
  if (problem.callFrom.length > 0) return problem;
  return { ...problem, locations: 1, location: new Int32Array(problem.nodes) };
}

export function toInstance(original: Problem): Instance {
  const problem = withoutLocations(original);
  const { nodes, resources } = problem;
  const order = itemOrder(problem);
  const items = order.length;
  const movers = problem.movableReplicas;
  const group = Int32Array.from(order);
  const workload = group.map((g) => problem.groupWorkload[g]);
  const source = group.map((g) => problem.groupNode[g]);
  const demand = new Float64Array(items * resources);
  const release = problem.release ? new Float64Array(items * resources) : demand;
  const givesFirst = new Uint8Array(items * resources);
  const base = problem.capacity.slice();
  const pinned = new Uint8Array(nodes);
  const own: number[][] = Array.from({ length: nodes }, () => []);
  for (let i = 0; i < items; i++) {
    for (let k = 0; k < resources; k++) {
      demand[i * resources + k] = problem.demand[workload[i] * resources + k];
      if (problem.release) release[i * resources + k] = released(problem, group[i], k);
      givesFirst[i * resources + k] = problem.transient[k] ? 0 : 1;
    }
    if (i < movers) own[source[i]].push(i);
    else {
      pinned[source[i]] = 1;
      for (let k = 0; k < resources; k++) base[source[i] * resources + k] -= release[i * resources + k];
    }
  }
  const free = problem.capacity.map((capacity, at) => capacity - problem.use[at]);
  const latency = latencyOf(problem, { items, movers, workload, source });
  const allowed = allowedNodes(problem, { movers, group, source, demand, base, latency });
  const rules = itemRules(problem, workload);
  return {
    problem,
    items,
    movers,
    nodes,
    resources,
    group,
    workload,
    source,
    demand,
    release,
    givesFirst,
    free,
    base,
    own,
    pinned,
    allowed,
    latency,
    rules,
    limits: domainLimits({ movers, nodes, source }, rules),
    nodeLimits: nodeLimits({ movers, nodes, source }, rules),
    weights: weightsOf(problem),
  };
}

type Placed = Pick<Instance, 'movers' | 'group' | 'source' | 'demand' | 'base' | 'latency'>;

function allowedNodes(
  problem: Problem,
  { movers, group, source, demand, base, latency }: Placed,
): Uint8Array {
  const { nodes, resources, locations, location } = problem;
  const allowed = new Uint8Array(movers * nodes);
  for (let i = 0; i < movers; i++) {
    const fits = (n: number) => {
      for (let k = 0; k < resources; k++) {
        const request = demand[i * resources + k];
        if (request > 0 && request > base[n * resources + k]) return false;
      }
      return true;
    };
    for (let n = 0; n < nodes; n++) {
      const open =
        mayArrive(problem, group[i], n) && fits(n) && latency.reachable[i * locations + location[n]] === 1;
      if (n === source[i] || open) allowed[i * nodes + n] = 1;
    }
  }
  return allowed;
}

/** The group of every item: first the movers, then the pinned items. */
function itemOrder(problem: Problem): number[] {
  const movers: number[] = [];
  const pinned: number[] = [];
  for (let g = 0; g < problem.groups; g++) {
    const list = problem.groupMovable[g] ? movers : pinned;
    for (let replica = 0; replica < problem.groupCount[g]; replica++) list.push(g);
  }
  return movers.concat(pinned);
}
