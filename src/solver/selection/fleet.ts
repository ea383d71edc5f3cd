import { mayArrive, type Problem, released } from '../../model/problem.ts';
import { initialProgress } from '../progress.ts';
import { Relaxation } from '../search/menus.ts';

/** A node in use, or all empty nodes that are alike: one integer variable of the node selection. */
export interface Column {
  readonly nodes: number[];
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
  readonly room: Float64Array;
  /** The maps of domain rules that have few domains, such as zones. Nodes of a column agree in these. */
  readonly zonings: ReadonlySet<Int32Array>;
  /** Where shapes are tied to zones: the zone of each column. */
  readonly zoneOf?: readonly number[];
}

const MOST_ZONES = 8;
const MOST_ZONINGS = 8;

export function fleetOf(problem: Problem): Fleet {
  const { room, pinned } = new Relaxation(problem, 0);
  const { hosted } = initialProgress(problem);
  const maps = problem.domainRules
    .filter(({ domains }) => domains <= MOST_ZONES)
    .map((rule) => rule.domainOf);
  const zonings = new Set([...new Set(maps)].slice(0, MOST_ZONINGS));
  const kindOf = nodeKinds(problem, zonings);
  const columns: Column[] = [];
  const indexOf = new Map<string | number, number>();
  const columnOf = new Int32Array(problem.nodes).fill(-1);
  for (let node = 0; node < problem.nodes; node++) {
    if (problem.closed[node]) continue;
    const key = hosted[node] > 0 ? node : kindOf(node);
    if (!indexOf.has(key))
      indexOf.set(key, columns.push({ nodes: [], least: 0, most: 0, residents: [] }) - 1);
    columnOf[node] = indexOf.get(key) as number;
    const column = columns[columnOf[node]];
    column.nodes.push(node);
    column.most += 1 + (problem.unlisted?.[node] ?? 0);
    if (pinned[node] || problem.price[node] === 0) column.least += 1;
  }
  // Nodes are opened in this order: new-2 before new-10.
  for (const { nodes } of columns)
    nodes.sort((a, b) => problem.nodeNames[a].length - problem.nodeNames[b].length);
  return { problem, columns, columnOf, shapes: addResidents(problem, columns, columnOf), room, zonings };
}

function nodeKinds(problem: Problem, zonings: ReadonlySet<Int32Array>): (node: number) => string {
  const { resources, capacity, price } = problem;
  const floors = problem.floors.map(({ nodes }) => new Set(nodes));
  return (node) =>
    [
      price[node],
      capacity.subarray(node * resources, (node + 1) * resources),
      admissionKey(problem, node),
      [...zonings].map((domainOf) => domainOf[node]),
      floors.map((floor) => Number(floor.has(node))),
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
  { problem, room, columnOf }: Fleet,
  node: number,
  { group, demand, columns }: Shape,
): boolean {
  if (columns) return columns[columnOf[node]] === 1;
  if (!mayArrive(problem, group, node)) return false;
  for (let k = 0; k < demand.length; k++) if (demand[k] > room[node * demand.length + k]) return false;
  return true;
}
