import type { DomainMap } from './domains.ts';
import type { CarriedMove } from './facts.ts';
import type { IndexedSnapshot } from './indexed-snapshot.ts';
import type { Replay } from './replay.ts';

/**
 * Counts the copies of some workloads in each domain, slot by slot. The moves of a slot run in any order, so each
 * domain has a highest and a lowest possible count during the slot.
 */
export class Tally {
  readonly map: DomainMap;
  readonly counted: ReadonlySet<number>;
  readonly #before = new Map<number, number>();
  readonly #more = new Map<number, number>();
  readonly #less = new Map<number, number>();
  readonly #change = new Map<number, number>();
  #least: number[] | undefined;

  constructor(
    { workloads }: Pick<IndexedSnapshot, 'workloads'>,
    counted: ReadonlySet<number>,
    map: DomainMap,
  ) {
    this.map = map;
    this.counted = counted;
    for (const workload of counted)
      for (const { node, count } of workloads[workload].counts) add(this.#before, map.of[node], count);
  }

  /** Adds a move of a counted workload to the slot. */
  enter({ from, to, last, move }: CarriedMove): void {
    const [source, target] = [this.map.of[from], this.map.of[to]];
    const stays = source === target && source >= 0;
    const isSurge = move.mode !== 'recreate';
    if (!(last && stays && !isSurge)) add(this.#more, target, 1);
    if (!last) return;
    if (!(stays && isSurge)) add(this.#less, source, 1);
    add(this.#change, source, -1);
    add(this.#change, target, 1);
  }

  leave(): void {
    for (const [domain, change] of this.#change) add(this.#before, domain, change);
    for (const slot of [this.#more, this.#less, this.#change]) slot.clear();
    this.#least = undefined;
  }

  /** The highest possible count during the slot. */
  most(domain: number): number {
    return at(this.#before, domain) + at(this.#more, domain);
  }

  /** The lowest possible count during the slot. */
  fewest(domain: number): number {
    return at(this.#before, domain) - at(this.#less, domain);
  }

  after(domain: number): number {
    return at(this.#before, domain) + at(this.#change, domain);
  }

  /** Whether the slot changes any domain's count. */
  get changes(): boolean {
    return this.#change.size > 0;
  }

  /** The highest count after the slot minus the lowest. @param isLow take the lowest as 0, as `minDomains` demands */
  skewAfter(isLow: boolean): number {
    const touched = new Set([...this.#before.keys(), ...this.#change.keys()]);
    const counts = [...touched].map((domain) => this.after(domain)).filter((count) => count > 0);
    const most = counts.reduce((a, b) => Math.max(a, b), 0);
    if (isLow || counts.length < this.map.domains) return most;
    return most - counts.reduce((a, b) => Math.min(a, b), most);
  }

  /** The lowest count among all other domains. Undefined if there are none. */
  leastBut(one: number, other: number): number | undefined {
    // Domains that are not in the map are empty, so it only matters that one exists.
    if (this.map.domains - this.#before.size > 2) return 0;
    this.#least ??= Array.from({ length: this.map.domains }, (_, domain) => domain)
      .sort((a, b) => this.fewest(a) - this.fewest(b))
      .slice(0, 3);
    const least = this.#least.find((domain) => domain !== one && domain !== other);
    return least === undefined ? undefined : this.fewest(least);
  }
}

function at(counts: ReadonlyMap<number, number>, domain: number): number {
  return counts.get(domain) ?? 0;
}

function add(counts: Map<number, number>, domain: number, count: number): void {
  if (domain < 0) return;
  const sum = at(counts, domain) + count;
  if (sum === 0) counts.delete(domain);
  else counts.set(domain, sum);
}

export function movedWorkloads(replay: Replay): Set<number> {
  return new Set(replay.flatMap(({ carried }) => carried.map(({ workload }) => workload)));
}

/** The tallies of one plan. Each is built once, and only if an arrival needs it. */
export class Tallies {
  readonly #indexed: IndexedSnapshot;
  readonly #known = new Map<ReadonlySet<number>, Map<DomainMap, Tally>>();
  readonly #of = new Map<number, Tally[]>();

  constructor(indexed: IndexedSnapshot) {
    this.#indexed = indexed;
  }

  /** @param counted compared by identity */
  of(counted: ReadonlySet<number>, map: DomainMap): Tally {
    const maps = this.#known.get(counted) ?? new Map<DomainMap, Tally>();
    this.#known.set(counted, maps);
    const known = maps.get(map);
    if (known) return known;
    const tally = new Tally(this.#indexed, counted, map);
    maps.set(map, tally);
    for (const workload of counted) {
      const list = this.#of.get(workload);
      if (list) list.push(tally);
      else this.#of.set(workload, [tally]);
    }
    return tally;
  }

  /**
   * Collects findings for each arrival, with all tallies set to its slot.
   * @param isChecked selects the workloads whose arrivals are checked
   * @param prepare creates the tallies that the callback will read
   * @param check called for each replica's last move in a slot; rule one-move reports the others
   */
  judge<Found>(
    replay: Replay,
    isChecked: (workload: number) => boolean,
    prepare: (workload: number) => void,
    check: (move: CarriedMove, slot: number) => Found[],
  ): Found[] {
    for (const workload of movedWorkloads(replay)) if (isChecked(workload)) prepare(workload);
    return this.walk(replay, (_, carried, slot) =>
      carried.flatMap((move) => (move.last && isChecked(move.workload) ? check(move, slot) : [])),
    );
  }

  /**
   * Collects findings for each slot, with all tallies set to it.
   * @param find gets the tallies that count a moving replica
   */
  walk<Found>(
    replay: Replay,
    find: (entered: ReadonlySet<Tally>, carried: readonly CarriedMove[], slot: number) => Found[],
  ): Found[] {
    return replay.flatMap(({ carried }, index) => {
      const entered = new Set<Tally>();
      for (const move of carried) {
        for (const tally of this.#of.get(move.workload) ?? []) {
          tally.enter(move);
          entered.add(tally);
        }
      }
      const found = find(entered, carried, index + 1);
      for (const tally of entered) tally.leave();
      return found;
    });
  }
}
