import type { Problem } from '../../../model/problem.ts';
import { perObject } from '../../../model/values/memoized.ts';
import { Ties } from '../../state/ties.ts';
import { SeparationIndex } from './separation.ts';

/** The movable replicas one by one, in the order of their groups. */
export class Replicas {
  readonly count: number;
  /** Replicas of group g are first[g] … first[g + 1] − 1. */
  readonly first: Int32Array;
  readonly group: Int32Array;
  readonly workload: Int32Array;
  /** The node on which each starts. */
  readonly home: Int32Array;
  /** Requests, one row of `resources` numbers per workload and, where running replicas differ, per group. */
  readonly amounts: Float64Array;
  /** Where a replica's row starts in `amounts`, after a move and before. */
  readonly moved: Int32Array;
  readonly unmoved: Int32Array;
  /** 1 / the mean request of the replicas that request the resource, without those of side nodes if possible, [resource]. */
  readonly weight: Float64Array;
  /** Weighted requests, [replica]. */
  readonly size: Float64Array;
  /** The worth of one unit of each resource. The fuller the cluster is in it, the more. */
  readonly scarcity: Float64Array;
  /** Requests weighted by scarcity, [replica]. */
  readonly load: Float64Array;
  readonly separation: SeparationIndex;
  /** The replicas that start on each node. */
  readonly residents: readonly number[][];
  readonly ties: Ties;
  /** 1 where latency limits or traffic make the location of a replica matter, [workload]. */
  readonly isLocated: Uint8Array;
  readonly #groupStart: Int32Array;

  constructor(problem: Problem) {
    const { resources, demand, release, groupCount, groupMovable } = problem;
    this.count = problem.movableReplicas;
    this.first = new Int32Array(problem.groups + 1);
    this.group = new Int32Array(this.count);
    for (let g = 0; g < problem.groups; g++) {
      this.first[g + 1] = this.first[g] + groupMovable[g] * groupCount[g];
      this.group.fill(g, this.first[g], this.first[g + 1]);
    }
    this.workload = this.group.map((g) => problem.groupWorkload[g]);
    this.ties = new Ties(problem);
    this.isLocated = Uint8Array.from(problem.replicas, (_, w) =>
      Number(this.ties.of(w).length + (problem.communication?.callsOf[w].length ?? 0) > 0),
    );
    this.#groupStart = problem.groupStart;
    this.home = this.group.map((g) => problem.groupNode[g]);
    this.amounts = new Float64Array(demand.length + (release?.length ?? 0));
    this.amounts.set(demand);
    this.amounts.set(release ?? [], demand.length);
    this.moved = this.group.map((g) => problem.groupWorkload[g] * resources);
    this.unmoved = release ? this.group.map((g) => demand.length + g * resources) : this.moved;
    this.weight = new Float64Array(resources);
    this.size = new Float64Array(this.count);
    const main = this.moved.filter((_, i) => !problem.isSide?.[this.home[i]]);
    for (let k = 0; k < resources; k++) {
      this.weight[k] = inverseMean(demand, main, k) || inverseMean(demand, this.moved, k) || 1;
      for (let i = 0; i < this.count; i++) this.size[i] += this.weight[k] * demand[this.moved[i] + k];
    }
    this.scarcity = scarcityOf(problem);
    this.load = Float64Array.from(this.moved, (at) =>
      this.scarcity.reduce((sum, each, k) => sum + each * demand[at + k], 0),
    );
    this.separation = new SeparationIndex(problem);
    this.residents = Array.from({ length: problem.nodes }, () => []);
    for (let i = 0; i < this.count; i++) this.residents[this.home[i]].push(i);
  }

  /** The replicas of workload w are firstOf(w) … firstOf(w + 1) − 1. */
  firstOf(workload: number): number {
    return this.first[this.#groupStart[workload]];
  }

  /** The replicas of all workloads that latency limits connect to this replica's, the largest first. */
  tiedTo(replica: number): number[] {
    const tied: number[] = [];
    for (const w of this.ties.componentOf(this.workload[replica]))
      for (let i = this.firstOf(w); i < this.firstOf(w + 1); i++) tied.push(i);
    return tied.sort((a, b) => this.size[b] - this.size[a]);
  }

  /** Where the requests of a replica that ends on the node start in `amounts`. */
  rowOn(replica: number, node: number): number {
    return node === this.home[replica] ? this.unmoved[replica] : this.moved[replica];
  }
}

/** NaN if none of the rows requests the resource. */
function inverseMean(demand: Float64Array, rows: Int32Array, k: number): number {
  let [total, requesting] = [0, 0];
  for (const at of rows) {
    total += demand[at + k];
    requesting += Math.sign(demand[at + k]);
  }
  return requesting / total;
}

function scarcityOf({ resources, groupNode, use, capacity, isSide }: Problem): Float64Array {
  const inUse = [...new Set(groupNode)];
  const main = inUse.filter((node) => !isSide?.[node]);
  return Float64Array.from({ length: resources }, (_, k) => {
    const nodes = main.some((n) => use[n * resources + k] > 0) ? main : inUse;
    const total = (amounts: Float64Array): number =>
      nodes.reduce((sum, n) => sum + amounts[n * resources + k], 0);
    const all = Math.max(1, total(capacity));
    return ((total(use) / all) * (total(use) / all)) / all;
  });
}

export const replicasOf = perObject((problem: Problem) => new Replicas(problem));
