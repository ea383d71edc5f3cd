import { hasLatencyLimits, mayArrive, type Problem, released } from '../../model/problem.ts';
import { initialProgress, priceOf } from '../costs/progress.ts';
import { Relaxation } from '../search/lagrangian.ts';

/** A node in use, or all empty nodes that are alike: one integer variable of the node selection. */
export interface Column {
  readonly nodes: number[];
  /** The first `listed` nodes are alike; the rest are of types that these dominate. */
  readonly listed: number;
  /** 1 where the node is paid for in every plan, or costs nothing. */
  least: number;
  /** Includes the catalogue's nodes that the problem does not list. */
  most: number;
  /** Movable replicas at the start. */
  readonly residents: Resident[];
}

/** Replicas on one node with the same shape and the same requests now. */
export interface Resident {
  readonly shape: number;
  /** One of their groups. */
  readonly group: number;
  count: number;
}

/** Movable replicas with the same requests that may arrive on the same nodes. */
export interface Shape {
  /** One of their groups. */
  readonly group: number;
  readonly demand: Float64Array;
  /** In a zoned fleet: 1 where they may arrive, [column]. */
  readonly columns?: Uint8Array;
  /** Set where this is no further replica, but what one of another shape becomes once any of some columns is removed. */
  readonly conditional?: { readonly instead: number; readonly columns: readonly number[] };
  count: number;
}

/** The problem without the names of nodes and workloads: what choosing nodes depends on. */
export interface Fleet {
  readonly problem: Problem;
  readonly columns: readonly Column[];
  /** −1 for a node that can host nothing, [node]. */
  readonly columnOf: Int32Array;
  readonly shapes: readonly Shape[];
  /** Room for movable replicas, [node * resources + resource]. */
  readonly available: Float64Array;
  /** The maps of domain rules that have few domains, such as zones. Nodes of a column agree in these. */
  readonly zonings: ReadonlySet<Int32Array>;
  /** Where shapes are tied to zones: the zone of each column. */
  readonly zoneOf?: readonly number[];
}

const MOST_ZONES = 8;
const MOST_ZONINGS = 8;
const AMPLE_NODES = 8;
const MOST_LOCATIONS = 32;

/** Whether latency or traffic matters, and there are few enough locations to choose nodes by them. */
export function hasLocations(problem: Problem): boolean {
  const matters = hasLatencyLimits(problem) || problem.communication !== undefined;
  return matters && problem.locations <= Math.min(MOST_LOCATIONS, problem.nodes / 2);
}

export function fleetOf(problem: Problem): Fleet {
  const { available, pinned } = new Relaxation(problem, 0);
  const { hosted } = initialProgress(problem);
  const maps = problem.domainRules
    .filter(({ domains }) => domains <= MOST_ZONES)
    .map((rule) => rule.domainOf);
  const zonings = new Set([...new Set(maps)].slice(0, MOST_ZONINGS));
  const kindOf = nodeKinds(problem, zonings);
  const usable = [...hosted.keys()].filter((node) => !problem.closed[node]);
  const alike = Map.groupBy(usable, (node) =>
    hosted[node] > 0 ? node : `${problem.price[node]}|${capacityOf(problem, node)}|${kindOf(node)}`,
  );
  const all = [...alike.values()].map(
    (nodes): Column => ({
      // Nodes are opened in this order: new-2 before new-10.
      nodes: nodes.sort((a, b) => problem.nodeNames[a].length - problem.nodeNames[b].length),
      listed: nodes.length,
      least: pinned[nodes[0]] || problem.price[nodes[0]] === 0 ? nodes.length : 0,
      most: nodes.reduce((total, node) => total + 1 + (problem.unlisted?.[node] ?? 0), 0),
      residents: [],
    }),
  );
  const empty = Map.groupBy(
    all.filter(({ nodes }) => hosted[nodes[0]] === 0),
    ({ nodes }) => kindOf(nodes[0]),
  );
  const nodesInUse = hosted.filter((count) => count > 0).length;
  const bill = priceOf(problem, hosted);
  const isAmple = ({ nodes, most }: Column): boolean =>
    most >= Math.max(AMPLE_NODES, nodesInUse) || most * problem.price[nodes[0]] >= bill;
  const columns = [
    ...all.filter(({ nodes }) => hosted[nodes[0]] > 0),
    ...[...empty.values()].flatMap((kind) => withoutDominated(problem, kind, isAmple)),
  ];
  const columnOf = new Int32Array(problem.nodes).fill(-1);
  for (const [c, { nodes }] of columns.entries()) for (const node of nodes) columnOf[node] = c;
  return { problem, columns, columnOf, shapes: addResidents(problem, columns, columnOf), available, zonings };
}

function capacityOf({ capacity, resources }: Problem, node: number): Float64Array {
  return capacity.subarray(node * resources, (node + 1) * resources);
}

/**
 * Most types of a catalogue cost more than another and offer no more. They join its column, where they count as that
 * better type: a relaxation, which loses nothing while the better type is in ample supply.
 */
function withoutDominated(
  problem: Problem,
  columns: Column[],
  isAmple: (column: Column) => boolean,
): Column[] {
  const kept: Column[] = [];
  for (const column of columns.sort((a, b) => problem.price[a.nodes[0]] - problem.price[b.nodes[0]])) {
    const own = capacityOf(problem, column.nodes[0]);
    const better = kept.find(
      (other) => isAmple(other) && capacityOf(problem, other.nodes[0]).every((amount, k) => amount >= own[k]),
    );
    if (better) {
      better.nodes.push(...column.nodes);
      better.most += column.most;
    } else kept.push(column);
  }
  return kept;
}

/** Equal for nodes that only price and size tell apart. */
function nodeKinds(problem: Problem, zonings: ReadonlySet<Int32Array>): (node: number) => string {
  const floors = problem.floors.map(({ nodes }) => new Set(nodes));
  return (node) =>
    [
      hasLocations(problem) && problem.location[node],
      admissionKey(problem, node),
      problem.commitments?.classOf[node],
      [...zonings].map((domainOf) => domainOf[node]),
      problem.reserve?.outages.map(({ inside }) => inside[node]),
      floors.map((floor) => Number(floor.has(node))),
      problem.ceilings?.map(({ weight }) => weight[node]),
    ].join('|');
}

/** Equal for nodes that admit the same replicas. */
export function admissionKey({ arrivable, nodes }: Problem, node: number): string {
  let key = '';
  for (let at = node; at < arrivable.length; at += nodes) key += arrivable[at];
  return key;
}

function addResidents(problem: Problem, columns: readonly Column[], columnOf: Int32Array): Shape[] {
  const { resources, groupWorkload, groupCount, arrivalClass, nodes } = problem;
  const shapes: Shape[] = [];
  const indexOf = new Map<string, number>();
  const rows = new Map<string, number>();
  const sameNodes = Array.from({ length: problem.arrivable.length / nodes }, (_, kind) => {
    const row = problem.arrivable.subarray(kind * nodes, (kind + 1) * nodes).join('');
    if (!rows.has(row)) rows.set(row, kind);
    return rows.get(row);
  });
  let [before, shape] = [-1, 0];
  for (let group = 0; group < problem.groups; group++) {
    if (!problem.groupMovable[group]) continue;
    const workload = groupWorkload[group];
    if (before < 0 || workload !== groupWorkload[before] || arrivalClass[group] !== arrivalClass[before]) {
      const demand = problem.demand.subarray(workload * resources, (workload + 1) * resources);
      const key = `${sameNodes[arrivalClass[group]]} ${demand.join()}`;
      if (!indexOf.has(key)) indexOf.set(key, shapes.push({ group, demand, count: 0 }) - 1);
      shape = indexOf.get(key) as number;
    }
    before = group;
    shapes[shape].count += groupCount[group];
    const { residents } = columns[columnOf[problem.groupNode[group]]];
    const alike = residents.find((one) => one.shape === shape && isAsLarge(problem, one.group, group));
    if (alike) alike.count += groupCount[group];
    else residents.push({ shape, group, count: groupCount[group] });
  }
  return shapes;
}

function isAsLarge(problem: Problem, one: number, other: number): boolean {
  for (let k = 0; k < problem.resources; k++)
    if (released(problem, one, k) !== released(problem, other, k)) return false;
  return true;
}

/** Whether a replica of the shape could arrive on the node once every movable replica has left it. */
export function admits(
  { problem, available, columnOf }: Fleet,
  node: number,
  { group, demand, columns }: Shape,
): boolean {
  if (columns) return columns[columnOf[node]] === 1;
  if (!mayArrive(problem, group, node)) return false;
  for (let k = 0; k < demand.length; k++) if (demand[k] > available[node * demand.length + k]) return false;
  return true;
}
