/**
 * Incremental check of the rule replica-load: under local routing, no replica may get more than `MOST_LOAD` times the
 * mean load, or more than the busiest one has today. Under `node-local`, no further caller may lack a replica on its node.
 *
 * The check keeps the sum of what the callers in each place send, so a query costs time in the callee's places and
 * the slots in use, but not in the number of callers.
 */

import type { LoadLimit, LocalRouting } from '../../model/problem/routing-form.ts';
import type { Problem } from '../../model/problem.ts';
import { MOST_LOAD } from '../../model/snapshot/routing.ts';
import { memoized } from '../../model/values/memoized.ts';
import { busiestShare, type Counts } from '../core/routing.ts';
import { placesAfter } from './place-counts.ts';
import { type Start, startAfter } from './start.ts';
import { Timelines } from './timelines.ts';

/** The whole load of a limit. Its shares are integers, so that undoing a move is exact. */
const WHOLE = 2 ** 52;
/** Covers rounding, and is well within the checker's tolerance. */
const TOLERANCE = 1e-11;
/** So many places of a callee are looked at in the time of one ordinary query. */
const PLACES_PER_QUERY = 8;

type Placed = (workload: number) => Counts;
type Caller = LoadLimit['callers'][number];
/** The end of a call at which a workload stands. */
type Role = Caller | 'callee';

/** The limits that look at the same kind of place. */
export interface LoadRules {
  /** [node] */
  readonly placeOf: Int32Array;
  /** Undefined where the places are zones, [place]. */
  readonly zoneOf?: Int32Array;
  readonly limits: readonly LoadLimit[];
}

export function loadRules(routing: LocalRouting | undefined): LoadRules[] {
  if (!routing) return [];
  const { loads, zoneOfNode } = routing;
  const { byZone = [], byNode = [] } = Object.groupBy(loads, ({ route }) =>
    route === 'same-zone' ? 'byZone' : 'byNode',
  );
  return [
    { placeOf: zoneOfNode, limits: byZone },
    { placeOf: Int32Array.from(zoneOfNode.keys()), zoneOf: zoneOfNode, limits: byNode },
  ].filter(({ limits }) => limits.length > 0);
}

export class LoadCounts {
  readonly #problem: Problem;
  readonly #placeOf: Int32Array;
  /** The loads that a workload sends to or receives. */
  readonly #rolesOf = new Map<number, { load: Load; role: Role }[]>();
  #queries = 0;

  constructor(problem: Problem, start: Start, { placeOf, zoneOf, limits }: LoadRules) {
    this.#problem = problem;
    this.#placeOf = placeOf;
    const [today, atStart] = [startAfter(problem, []), start].map((time) =>
      memoized((workload: number) => placesAfter(problem, time, workload, placeOf)),
    );
    for (const limit of limits) {
      const load = new Load(problem, limit, today, zoneOf);
      for (const role of ['callee' as const, ...limit.callers]) {
        const workload = role === 'callee' ? limit.callee : role.workload;
        for (const [place, count] of atStart(workload)) load.add(role, place, 0, count);
        const roles = this.#rolesOf.get(workload) ?? [];
        roles.push({ load, role });
        this.#rolesOf.set(workload, roles);
      }
    }
  }

  takeQueries(): number {
    const queries = Math.ceil(this.#queries);
    this.#queries = 0;
    return queries;
  }

  /** Whether a limit depends on where the workload runs. */
  binds(workload: number): boolean {
    return this.#rolesOf.has(workload);
  }

  /** Whether one replica of the group can move to the target in this slot. */
  may(group: number, target: number, slot: number): boolean {
    this.change(group, target, slot, 1);
    const holds = this.holds(group, target, slot);
    this.change(group, target, slot, -1);
    return holds;
  }

  /** Whether the limits of the group's workload hold from a slot on, after `change`. */
  holds(group: number, target: number, slot: number): boolean {
    const { groupWorkload, groupNode } = this.#problem;
    if (this.#placeOf[groupNode[group]] === this.#placeOf[target]) return true;
    for (const { load } of this.#rolesOf.get(groupWorkload[group]) ?? []) {
      const holds = load.holdsFrom(slot);
      this.#queries += 1 + load.visited / PLACES_PER_QUERY;
      if (!holds) return false;
    }
    return true;
  }

  change(group: number, target: number, slot: number, count: number): void {
    const from = this.#placeOf[this.#problem.groupNode[group]];
    const to = this.#placeOf[target];
    if (from === to) return;
    for (const { load, role } of this.#rolesOf.get(this.#problem.groupWorkload[group]) ?? [])
      load.move(role, from, to, slot, count);
  }
}

/** The sums of one limit. */
class Load {
  readonly #allowed: number;
  readonly #callees: number;
  /** Set under `same-node`, where a node without a replica sends to its zone. */
  readonly #zoneOf: Int32Array | undefined;
  /** Set under `node-local`, where such a node sends nothing. */
  readonly #reach: Reach | undefined;
  readonly #replicas = new Timelines();
  readonly #sent = new Timelines();
  readonly #sentInZone = new Timelines();
  /** The moves between places, [slot]. */
  readonly #moves: number[] = [0];
  #total = 0;
  /** The places that the last test looked at. */
  visited = 0;

  constructor({ replicas, nodes }: Problem, limit: LoadLimit, today: Placed, zoneOf: Int32Array | undefined) {
    const { callee, route } = limit;
    this.#callees = replicas[callee];
    const most = Math.max(MOST_LOAD / this.#callees, busiestShare(limit, today, zoneOf));
    this.#allowed = WHOLE * (most + TOLERANCE / this.#callees);
    this.#zoneOf = route === 'same-node' ? zoneOf : undefined;
    this.#reach = route === 'node-local' ? new Reach(nodes, today, callee, this.#replicas) : undefined;
  }

  move(role: Role, from: number, to: number, slot: number, count: number): void {
    while (this.#moves.length <= slot) this.#moves.push(0);
    this.#moves[slot] += count;
    this.add(role, from, slot, -count);
    this.add(role, to, slot, count);
  }

  add(role: Role, place: number, slot: number, count: number): void {
    if (role !== 'callee') {
      const load = count * Math.round(role.share * WHOLE);
      this.#total += load;
      this.#sent.add(place, slot, load);
      if (this.#zoneOf) this.#sentInZone.add(this.#zoneOf[place], slot, load);
    } else this.#replicas.add(place, slot, count);
    this.#reach?.add(role, place, slot, count, this.#moves.length - 1);
  }

  holdsFrom(slot: number): boolean {
    this.visited = 0;
    if (this.#reach && !this.#reach.holdsFrom(slot)) return false;
    for (let at = slot; at === slot || at < this.#moves.length; at++)
      if ((at === slot || this.#moves[at] !== 0) && this.#busiest(at) > this.#allowed) return false;
    return true;
  }

  /** The load on the busiest replica after a slot. */
  #busiest(slot: number): number {
    const zones: { zone: number; replicas: number; served: number; most: number }[] = [];
    for (const place of this.#replicas.keys()) {
      this.visited++;
      const replicas = this.#replicas.at(place, slot);
      if (replicas <= 0) continue;
      const zone = this.#zoneOf?.[place] ?? 0;
      const sent = this.#sent.at(place, slot);
      const sums = zones.find((each) => each.zone === zone);
      if (sums) {
        sums.replicas += replicas;
        sums.served += sent;
        sums.most = Math.max(sums.most, sent / replicas);
      } else zones.push({ zone, replicas, served: sent, most: sent / replicas });
    }
    let busiest = 0;
    let toAll = this.#total;
    for (const { zone, replicas, served, most } of zones) {
      const sent = this.#zoneOf ? this.#sentInZone.at(zone, slot) : served;
      busiest = Math.max(busiest, most + (sent - served) / replicas);
      toAll -= sent;
    }
    return this.#reach ? busiest : busiest + toAll / this.#callees;
  }
}

/** Under `node-local`, a caller needs a replica on its node, unless it lacks one there today. */
class Reach {
  readonly #nodes: number;
  readonly #today: Placed;
  readonly #callee: number;
  readonly #replicas: Timelines;
  /** Callers by workload and node, and those that need a replica by node. */
  readonly #callers = new Timelines();
  readonly #needingReplica = new Timelines();
  /** For each node that has such a caller but no replica: the last slot after which that is so. */
  readonly #strandedUntil = new Map<number, number>();

  constructor(nodes: number, today: Placed, callee: number, replicas: Timelines) {
    this.#nodes = nodes;
    this.#today = today;
    this.#callee = callee;
    this.#replicas = replicas;
  }

  /** @param last no later slot has a move */
  add(role: Role, node: number, slot: number, count: number, last: number): void {
    if (role !== 'callee') this.#addCaller(role.workload, node, slot, count, last);
    let until = last;
    while (until >= 0 && (this.#needingReplica.at(node, until) <= 0 || this.#replicas.at(node, until) > 0))
      until--;
    if (until < 0) this.#strandedUntil.delete(node);
    else this.#strandedUntil.set(node, until === last ? Number.POSITIVE_INFINITY : until);
  }

  holdsFrom(slot: number): boolean {
    return this.#strandedUntil.values().every((until) => until < slot);
  }

  #addCaller(workload: number, node: number, slot: number, count: number, last: number): void {
    const key = workload * this.#nodes + node;
    const unservedToday = this.#today(this.#callee).has(node) ? 0 : (this.#today(workload).get(node) ?? 0);
    for (let at = slot, added = 0; at <= last; at++) {
      const beyond = this.#callers.at(key, at) - unservedToday;
      const more = Math.max(0, beyond + count) - Math.max(0, beyond);
      this.#needingReplica.add(node, at, more - added);
      added = more;
    }
    this.#callers.add(key, slot, count);
  }
}
