import type { Rng } from '../../rng.ts';
import type { Tie } from '../../state/ties.ts';
import type { Assignment } from './assignment.ts';

/** The most workloads that one move along calls takes with it. */
const MOST_WORKLOADS = 80;

/** The moves of the location search that reassign replicas. One that returns false must be rolled back. */
export class GroupMoves {
  readonly #assignment: Assignment;
  readonly #random: Rng;
  /** The budgets per slot that a workload counts in, [workload]. */
  readonly #budgetsOf: number[][];
  /** The number of the last `#cluster` that reached the workload, [workload]. */
  readonly #visited: Int32Array;
  #clusters = 0;
  /** The number of the last `send` that took the replica, [replica]. */
  readonly #sent: Int32Array;
  #sends = 0;
  /** If the current `send` keeps the layout of its group: where the replicas of each location go. */
  #layout: Map<number, number> | undefined;

  constructor(assignment: Assignment, random: Rng) {
    const { workloads, budgets } = assignment.problem;
    this.#assignment = assignment;
    this.#random = random;
    this.#visited = new Int32Array(workloads);
    this.#sent = new Int32Array(assignment.replicas.count);
    this.#budgetsOf = new Array<number[]>(workloads).fill([]);
    for (const [b, { over, weight }] of budgets.entries())
      for (const w of over === 'slot' ? weight.keys() : []) this.#budgetsOf[w] = [...this.#budgetsOf[w], b];
  }

  /** Sends a replica to another location, with all replicas that latency limits force to follow. */
  send(first: number, location: number): boolean {
    const { replicas } = this.#assignment;
    const from = this.#assignment.locationOf(first);
    if (!this.#enter(first, location)) return false;
    if (replicas.ties.of(replicas.workload[first]).length === 0) return true;
    const batch = [first];
    this.#sent[first] = ++this.#sends;
    this.#layout = this.#sends % 2 === 0 ? new Map([[from, location]]) : undefined;
    for (const replica of batch)
      for (const tie of replicas.ties.of(replicas.workload[replica]))
        if (!this.#pullPartners(replica, tie, batch)) return false;
    return batch.length === 1 || this.#mayCross(batch);
  }

  /**
   * Sends a replica and the services that it exchanges much traffic with to a location. One by one, each would be better
   * off where it is. Their replicas come from its own location, from everywhere, or in exchange for those already there.
   */
  sendWithCallers(first: number, to: number): void {
    const assignment = this.#assignment;
    const { replicas } = assignment;
    const from = assignment.locationOf(first);
    const kind = this.#random.below(4);
    for (const workload of this.#cluster(replicas.workload[first])) {
      let surplus = 0;
      for (let i = replicas.firstOf(workload); i < replicas.firstOf(workload + 1); i++) {
        const location = assignment.locationOf(i);
        if (kind < 2) surplus += Number(location === from) - Number(location === to);
        else surplus += Number(kind === 2 ? location === from : location !== to);
      }
      if (surplus > 0) this.#sendSome(workload, kind === 3 ? -1 : from, to, surplus);
      else if (surplus < 0) this.#sendSome(workload, to, from, -surplus);
    }
  }

  /** Sends up to `count` replicas, first those for which it adds no move. @param from −1 for any location */
  #sendSome(workload: number, from: number, to: number, count: number): void {
    const assignment = this.#assignment;
    const { replicas, problem } = assignment;
    const [first, end] = [replicas.firstOf(workload), replicas.firstOf(workload + 1)];
    let left = count;
    for (let addedMoves = -1; addedMoves <= 1 && left > 0; addedMoves++)
      for (let i = first; i < end && left > 0; i++) {
        const location = assignment.locationOf(i);
        if (location === to || (from >= 0 && location !== from)) continue;
        const home = problem.location[replicas.home[i]];
        if (
          assignment.isOpen[replicas.home[i]] * (Number(home === location) - Number(home === to)) !==
          addedMoves
        )
          continue;
        const mark = assignment.mark();
        if (this.send(i, to)) left -= 1;
        else assignment.rollBack(mark);
      }
    assignment.steps += (end - first) >> 2;
  }

  /** The workloads connected to one by calls at least as expensive as a random call, or by any call. */
  #cluster(first: number): number[] {
    const { communication, traffic } = this.#assignment.problem;
    const cluster: number[] = [first];
    if (!communication || traffic.length === 0) return cluster;
    const least = this.#random.below(3) === 0 ? 0 : traffic[this.#random.below(traffic.length)].stress;
    this.#visited[first] = ++this.#clusters;
    const { callsOf } = communication;
    for (const workload of cluster)
      for (const call of callsOf[workload]) {
        const { from, to, stress } = traffic[call];
        const partner = from === workload ? to : from;
        if (stress < least || this.#visited[partner] === this.#clusters) continue;
        if (cluster.length === MOST_WORKLOADS) return cluster;
        this.#visited[partner] = this.#clusters;
        cluster.push(partner);
      }
    return cluster;
  }

  /** Assigns the replica to its home cell if that is in the location, and otherwise to the emptiest one that allows it. */
  #enter(replica: number, location: number): boolean {
    const assignment = this.#assignment;
    let best = -1;
    let most = Number.NEGATIVE_INFINITY;
    const cells = assignment.cells.inLocation[location];
    for (const cell of cells) {
      if (!assignment.allows(replica, cell)) continue;
      const slack = assignment.staysIn(replica, cell)
        ? Number.POSITIVE_INFINITY
        : assignment.slackFor(replica, cell);
      if (slack <= most) continue;
      best = cell;
      most = slack;
    }
    assignment.steps += cells.length >> 1;
    if (best >= 0) assignment.shift(replica, best);
    return best >= 0;
  }

  /** Sends the partners that are now too far from the replica after it, and adds them to the batch. */
  #pullPartners(replica: number, tie: Tie, batch: number[]): boolean {
    const assignment = this.#assignment;
    const now = assignment.locationOf(replica);
    const { replicas, problem } = assignment;
    const { groupStart, groupMovable, groupNode, location } = problem;
    const { ties, first } = replicas;
    const start = location[replicas.home[replica]];
    assignment.steps += 1;
    for (let group = groupStart[tie.partner]; group < groupStart[tie.partner + 1]; group++) {
      const home = location[groupNode[group]];
      if (!groupMovable[group] && !ties.allows(tie, start, now, home, home)) return false;
      for (let other = first[group]; other < first[group + 1]; other++) {
        const there = assignment.locationOf(other);
        const mayStay = ties.allows(tie, start, now, home, there);
        if (mayStay && !this.#isRepairing(tie, now, there)) continue;
        if (there !== now && this.#follow(other, now, tie)) batch.push(other);
        else if (!mayStay) return false;
      }
    }
    return true;
  }

  /** Under `repair`, most moves also take along the partners that were too far away from the start. */
  #isRepairing({ limit }: Tie, now: number, there: number): boolean {
    const { problem, replicas } = this.#assignment;
    return (
      problem.limitRepair !== undefined && this.#sends % 3 > 0 && replicas.ties.distance(now, there) > limit
    );
  }

  /** Sends a replica to a location within a limit of this one. A spread keeps siblings from all taking the nearest. */
  #follow(replica: number, location: number, { limit }: Tie): boolean {
    if (this.#sent[replica] === this.#sends) return false;
    this.#sent[replica] = this.#sends;
    const { ties } = this.#assignment.replicas;
    const enters = (near: number): boolean =>
      (near === location || ties.distance(location, near) <= limit) && this.#enter(replica, near);
    const [layout, from] = [this.#layout, this.#assignment.locationOf(replica)];
    if (layout && !layout.has(from)) {
      const taken = new Set(layout.values());
      layout.set(from, ties.around(location).find((near) => !taken.has(near)) ?? location);
    }
    return (layout !== undefined && enters(layout.get(from) as number)) || ties.around(location).some(enters);
  }

  /** Where limits hold after every slot, a batch must fit into the budgets of one. */
  #mayCross(batch: readonly number[]): boolean {
    const { problem, replicas } = this.#assignment;
    if (problem.latencyIn !== 'slots') return problem.latencyIn === 'end';
    if (batch.length > problem.sourcesPerSlot)
      if (new Set(batch.map((replica) => replicas.home[replica])).size > problem.sourcesPerSlot) return false;
    if (problem.budgets.length === 0) return true;
    const spent = new Map<number, number>();
    for (const replica of batch)
      for (const b of this.#budgetsOf[replicas.workload[replica]]) {
        const { weight, most } = problem.budgets[b];
        spent.set(b, (spent.get(b) ?? 0) + (weight.get(replicas.workload[replica]) as number));
        if ((spent.get(b) as number) > most) return false;
      }
    return true;
  }
}
