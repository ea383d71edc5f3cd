/**
 * A smooth estimate of how well a packing survives the loss of each node. A swap changes it in a fraction of the time of
 * one simulated loss, so it can steer an annealing. It decides nothing: the simulation has the last word.
 *
 * The scheduler spreads a lost node's pods evenly, so the last large pod needs room beyond the even share. Free room `f`
 * therefore counts as `f² / (f + waste)`, which favours a few roomy nodes. The *cover* of some pods of a node is the sum
 * of that over the nodes that they may use, relative to one node that would just hold them and their rivals.
 */
import { memoized } from '../../../model/values/memoized.ts';
import { type Pod, podsOf, type ReservedProblem } from '../../reserve/scenarios.ts';
import { isExcused } from '../../reserve/short-room.ts';
import type { Packing } from '../packing/packing.ts';
import { ESTIMATE } from '../tuning.ts';
import type { NodeSet } from './fleets.ts';

/** Sums of requests below this are rounding errors, in mean replicas. */
const NOTHING = 1e-6;
/** Stands for the room of a resource without a limit, in mean replicas. */
const AMPLE = 1e6;

/** Arrays are indexed by *entries*: the position of a node × the number of classes + a class of pods. */
export class LossEstimate {
  /** The sum of `riskAt` over all covers. */
  risk = 0;
  readonly #problem: ReservedProblem;
  readonly #packing: Packing;
  readonly #nodes: NodeSet;
  /** −1 for the other nodes, [node]. */
  readonly #position: Int32Array;
  /** Pods of a class may use the same nodes. −1 for pods that the estimate ignores, [group]. */
  readonly #classOf: Int32Array;
  readonly #classes: number;
  /** 1 where the pods may go after the loss, [entry * nodes + position]. */
  readonly #usable: Uint8Array;
  /** The share of another class's pods that takes room from these, [entry * classes + class]. */
  readonly #rivalry: Float64Array;
  /** The number of pods, [entry]. */
  readonly #pods: Int32Array;
  /** The sums of their requests, of the squares and of the cubes, [entry * resources + resource]. */
  readonly #sums: Float64Array;
  readonly #squares: Float64Array;
  readonly #cubes: Float64Array;
  /** From those sums: the waste, or −1 without requests, and 1 / the room that is needed. */
  readonly #waste: Float64Array;
  readonly #scale: Float64Array;
  /** In mean replicas, [position * resources + resource]. Two more rows hold the room of a swap's nodes before it. */
  readonly #free: Float64Array;
  /** In the packing, and with the swap that is being judged, [entry]. */
  #cover: Float64Array;
  #triedCover: Float64Array;
  #triedRisk = 0;

  /** @param nodes open nodes that exchange no replica with other open ones */
  constructor(problem: ReservedProblem, packing: Packing, nodes: NodeSet) {
    const { classOf, examples } = classesOf(problem, nodes);
    const entries = nodes.length * examples.length;
    this.#problem = problem;
    this.#packing = packing;
    this.#nodes = nodes;
    this.#position = new Int32Array(problem.nodes).fill(-1);
    for (const [at, node] of nodes.entries()) this.#position[node] = at;
    this.#classOf = classOf;
    this.#classes = examples.length;
    this.#usable = new Uint8Array(entries * nodes.length);
    this.#rivalry = new Float64Array(entries * examples.length);
    this.#pods = new Int32Array(entries);
    this.#sums = new Float64Array(entries * problem.requested);
    this.#squares = this.#sums.slice();
    this.#cubes = this.#sums.slice();
    this.#waste = this.#sums.slice();
    this.#scale = this.#sums.slice();
    this.#free = new Float64Array((nodes.length + 2) * problem.requested);
    this.#cover = new Float64Array(entries);
    this.#triedCover = new Float64Array(entries);
    for (const at of nodes.keys()) this.#relate(at, examples);
    this.#countPods();
    for (const at of nodes.keys()) this.#triedRisk += this.#riskOfLosing(at);
    this.keep();
    packing.evaluations += (entries * entries) / 8 + 5 * problem.groups;
  }

  has(node: number): boolean {
    return this.#position[node] >= 0;
  }

  get leastCover(): number {
    return this.#cover.reduce(
      (least, cover, entry) => (this.#counts(entry) ? Math.min(least, cover) : least),
      AMPLE,
    );
  }

  /** How much the risk grows if the replica goes to the target, and `other` takes its place. Then call `keep` or `undo`. */
  judge(replica: number, source: number, target: number, other: number): number {
    const { requested } = this.#problem;
    const count = this.#nodes.length;
    const from = this.#position[source];
    const to = this.#position[target];
    for (let k = 0; k < requested; k++) {
      this.#free[count * requested + k] = this.#free[from * requested + k];
      this.#free[(count + 1) * requested + k] = this.#free[to * requested + k];
    }
    this.#swap(replica, from, to, other);
    let risk = this.#riskOfLosing(from) + this.#riskOfLosing(to);
    let terms = 0;
    for (let at = 0; at < count; at++) {
      if (at === from || at === to || !this.#problem.reserve.losable[this.#nodes[at]]) continue;
      for (let entry = at * this.#classes; entry < (at + 1) * this.#classes; entry++) {
        if (this.#pods[entry] === 0) continue;
        const usesSource = this.#usable[entry * count + from];
        const usesTarget = this.#usable[entry * count + to];
        let cover = this.#cover[entry];
        if (usesSource) cover += this.#coverBy(entry, from) - this.#coverBy(entry, count);
        if (usesTarget) cover += this.#coverBy(entry, to) - this.#coverBy(entry, count + 1);
        this.#triedCover[entry] = cover;
        risk += riskAt(cover);
        terms += usesSource + usesTarget;
      }
    }
    this.#packing.evaluations += 10 + terms + this.#pods.length / 8;
    this.#triedRisk = risk;
    return risk - this.risk;
  }

  keep(): void {
    const before = this.#cover;
    this.#cover = this.#triedCover;
    this.#triedCover = before;
    this.risk = this.#triedRisk;
  }

  undo(replica: number, source: number, target: number, other: number): void {
    this.#swap(replica, this.#position[target], this.#position[source], other);
    this.#measure(this.#position[source]);
    this.#measure(this.#position[target]);
  }

  #counts(entry: number): boolean {
    const node = this.#nodes[Math.floor(entry / this.#classes)];
    return this.#pods[entry] > 0 && this.#problem.reserve.losable[node] === 1;
  }

  /** Finds where the pods of a lost node may go. A spread usually holds its pods in the zone, and others prefer it. */
  #relate(lost: number, examples: readonly Pod[]): void {
    const { location } = this.#problem;
    const nodes = this.#nodes;
    const isNear = nodes.map((node) => location[node] === location[nodes[lost]]);
    const rows = examples.map(({ allowed, isConfined }, c) => {
      const start = (lost * examples.length + c) * nodes.length;
      const row = this.#usable.subarray(start, start + nodes.length);
      for (const [at, node] of nodes.entries())
        if (at !== lost && (isNear[at] || !isConfined)) row[at] = allowed[node];
      return row;
    });
    for (const [c, own] of rows.entries())
      for (const [rival, theirs] of rows.entries()) {
        let shared = 0;
        let all = NOTHING;
        for (let at = 0; at < nodes.length; at++) {
          const appeal = theirs[at] * (isNear[at] ? ESTIMATE.ownZone : 1);
          all += appeal;
          shared += appeal * own[at];
        }
        this.#rivalry[(lost * rows.length + c) * rows.length + rival] = c === rival ? 1 : shared / all;
      }
  }

  #countPods(): void {
    const { groupNode, groupCount, groupMovable, requested, resources, capacity, reserve } = this.#problem;
    const { node, replicas, free } = this.#packing;
    for (const [group, home] of groupNode.entries())
      if (!groupMovable[group] && this.#position[home] >= 0)
        this.#add(group, this.#position[home], groupCount[group]);
    for (const [replica, host] of node.entries())
      if (this.#position[host] >= 0) this.#add(replicas.group[replica], this.#position[host], 1);
    // The scheduler may use the headroom that moves leave free.
    for (const [position, one] of this.#nodes.entries())
      for (let k = 0, at = one * resources; k < requested; k++, at++) {
        const room = Number.isFinite(reserve.capacity[at])
          ? free[at] + reserve.capacity[at] - capacity[at]
          : Infinity;
        this.#free[position * requested + k] = Math.min(AMPLE, replicas.weight[k] * room);
      }
  }

  #swap(replica: number, from: number, to: number, other: number): void {
    const { group } = this.#packing.replicas;
    this.#add(group[replica], from, -1);
    this.#add(group[replica], to, 1);
    if (other < 0) return;
    this.#add(group[other], to, -1);
    this.#add(group[other], from, 1);
  }

  #add(group: number, position: number, count: number): void {
    const { requested, resources, demand, groupWorkload, reserve } = this.#problem;
    const { weight } = this.#packing.replicas;
    const isExempt =
      reserve.shortNodes.size > 0 &&
      isExcused(reserve.shortNodes.get(this.#nodes[position]), groupWorkload[group]);
    const isReplaced = this.#classOf[group] >= 0 && !isExempt;
    const entry = position * this.#classes + this.#classOf[group];
    if (isReplaced) this.#pods[entry] += count;
    for (let k = 0; k < requested; k++) {
      const request = weight[k] * demand[groupWorkload[group] * resources + k];
      this.#free[position * requested + k] -= count * request;
      if (!isReplaced) continue;
      this.#sums[entry * requested + k] += count * request;
      this.#squares[entry * requested + k] += count * request * request;
      this.#cubes[entry * requested + k] += count * request * request * request;
    }
  }

  /** Cubes over squares is close to the largest request, and unlike that it is cheap to update. */
  #measure(position: number): void {
    const { requested } = this.#problem;
    const classes = this.#classes;
    const first = position * classes;
    for (let entry = first; entry < first + classes; entry++) {
      if (this.#pods[entry] === 0) continue;
      for (let k = 0, at = entry * requested; k < requested; k++, at++) {
        let load = NOTHING;
        for (let rival = 0; rival < classes; rival++)
          load += this.#rivalry[entry * classes + rival] * this.#sums[(first + rival) * requested + k];
        const waste = (ESTIMATE.waste * this.#cubes[at]) / this.#squares[at];
        this.#waste[at] = this.#squares[at] > NOTHING ? waste : -1;
        this.#scale[at] = (load + waste) / (load * load);
      }
    }
  }

  #riskOfLosing(position: number): number {
    const count = this.#nodes.length;
    if (!this.#problem.reserve.losable[this.#nodes[position]]) return 0;
    this.#measure(position);
    let risk = 0;
    for (let entry = position * this.#classes; entry < (position + 1) * this.#classes; entry++) {
      if (this.#pods[entry] === 0) continue;
      let cover = 0;
      for (let at = 0; at < count; at++)
        if (this.#usable[entry * count + at]) cover += this.#coverBy(entry, at);
      this.#triedCover[entry] = cover;
      risk += riskAt(cover);
      this.#packing.evaluations += count / 2;
    }
    return risk;
  }

  /** What one node adds to a cover, by the resource of which it offers least. */
  #coverBy(entry: number, position: number): number {
    const { requested } = this.#problem;
    let least = ESTIMATE.target;
    for (let k = 0; k < requested; k++) {
      const waste = this.#waste[entry * requested + k];
      if (waste < 0) continue;
      const free = this.#free[position * requested + k];
      if (free <= 0) return 0;
      least = Math.min(least, (free * free * this.#scale[entry * requested + k]) / (free + waste));
    }
    return least;
  }
}

/** It rises steeply towards a cover of 0, so that no zone or pool is given up for the sake of the others. */
function riskAt(cover: number): number {
  const shortfall = Math.max(0, ESTIMATE.target - cover);
  return (shortfall * shortfall) / (cover + ESTIMATE.barrier);
}

/** The largest classes of the pods that may use some of the nodes, and one pod of each. */
function classesOf(problem: ReservedProblem, nodes: NodeSet): { classOf: Int32Array; examples: Pod[] } {
  const { reserve, replicas, locations } = problem;
  const rowOf = memoized((allowed: Uint8Array): string => nodes.map((node) => allowed[node]).join(''));
  const members = podsOf(problem).ofGroup.flatMap((pod, group) => {
    // With fewer replicas than zones, a spread leaves a pod the choice of another zone.
    const isConfined = pod.isConfined && replicas[pod.workload] >= locations;
    const row = rowOf(pod.allowed);
    return reserve.rescheduled[pod.workload] && row.includes('1') ? { group, pod, isConfined, row } : [];
  });
  const classes = [...Map.groupBy(members, ({ row, isConfined }) => `${row} ${isConfined}`).values()]
    .sort((a, b) => b.length - a.length)
    .slice(0, ESTIMATE.mostClasses);
  const classOf = new Int32Array(problem.groups).fill(-1);
  for (const [c, some] of classes.entries()) for (const { group } of some) classOf[group] = c;
  return { classOf, examples: classes.map(([{ pod, isConfined }]) => ({ ...pod, isConfined })) };
}
