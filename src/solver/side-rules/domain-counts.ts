/**
 * The copies that one topology rule counts, per domain and slot. `model/problem/forms.ts` defines U, L and E.
 *
 * Storage is sparse: a sorted list of the domains with replicas at the start, and per domain a linked list of blocks,
 * one for each slot with a move. Reading uses a cursor, to avoid allocation: `seek` a domain and slot, read the public
 * fields, and call `next` for the following slot.
 */
import type { DomainRule } from '../../model/problem/side-rules.ts';
import type { Problem } from '../../model/problem.ts';
import { lowerBound } from '../core/order.ts';
import { Histogram } from './histogram.ts';
import type { Start } from './start.ts';

/** The bits of a workload's role in a rule: its copies are counted, its arrivals are checked, its old copy goes first. */
export const COUNTED = 1;
export const SUBJECT = 2;
export const RECREATE = 4;

/**
 * The fields of a block: its slot and the next block; counted replicas that enter, leave, or move within the domain by
 * surge or by recreate; and subjects that arrive.
 */
const SLOT = 0;
const NEXT = 1;
const ENTER = 2;
const LEAVE = 3;
const SURGE = 4;
const RECREATED = 5;
const ARRIVE = 6;
const FIELDS = 7;

const NONE = -1;
const FIRST_BLOCKS = 8;

export class DomainCounts {
  /** U: the most copies at once during the slot. */
  most = 0;
  /** L: the fewest copies during the slot. */
  fewest = 0;
  /** E: the replicas after the slot. */
  after = 0;
  /** Subjects that arrive. */
  arrivals = 0;
  /** The highest count of any domain at the start. */
  readonly peak: number;
  /** Domains with counted replicas at the start, sorted. */
  readonly #domains: Int32Array;
  readonly #counts: Int32Array;
  /** The first block of each domain that has moves. Blocks are sorted by slot. */
  readonly #first = new Map<number, number>();
  #blocks = new Int32Array(FIRST_BLOCKS * FIELDS);
  #used = 0;
  /** The free list of blocks, linked by NEXT. */
  #unused = NONE;
  /** The cursor: the current slot, and the first block after it. */
  #slot = 0;
  #block = NONE;

  constructor(problem: Problem, rule: DomainRule, start: Start) {
    const counts = new Map<number, number>();
    const add = (node: number, count: number) => {
      const domain = rule.domainOf[node];
      if (domain >= 0 && count > 0) counts.set(domain, (counts.get(domain) ?? 0) + count);
    };
    const { groupStart, groupNode } = problem;
    for (const w of rule.counted) {
      for (let group = groupStart[w]; group < groupStart[w + 1]; group++)
        add(groupNode[group], start.left[group]);
      for (const [, target, , count] of start.arrived.get(w) ?? []) add(target, count);
    }
    this.#domains = Int32Array.from(counts.keys()).sort();
    this.#counts = this.#domains.map((domain) => counts.get(domain) ?? 0);
    this.peak = this.#counts.reduce((a, b) => Math.max(a, b), 0);
  }

  /**
   * A histogram of the replicas per domain after a slot.
   * @param domains the number of domains, including empty ones
   */
  histogram(domains: number, slot: number): Histogram {
    const replicas = new Histogram();
    const known = new Set([...this.#domains, ...this.#first.keys()]);
    for (const domain of known) {
      this.seek(domain, slot);
      replicas.add(this.after, 1);
    }
    replicas.add(0, domains - known.size);
    return replicas;
  }

  /** Records moves from one domain to another in a slot; −1 stands for no domain. A negative count removes them. */
  change(role: number, from: number, to: number, slot: number, count: number): void {
    const counted = role & COUNTED ? count : 0;
    if (to >= 0) {
      const arriving = role & SUBJECT ? count : 0;
      if (from !== to) this.#add(to, slot, ENTER, counted, arriving);
      else this.#add(to, slot, role & RECREATE ? RECREATED : SURGE, counted, arriving);
    }
    if (from >= 0 && from !== to && counted !== 0) this.#add(from, slot, LEAVE, counted, 0);
  }

  seek(domain: number, slot: number): void {
    const blocks = this.#blocks;
    this.after = this.#startOf(domain);
    let block = this.#first.get(domain) ?? NONE;
    for (; block !== NONE && blocks[block + SLOT] < slot; block = blocks[block + NEXT])
      this.after += blocks[block + ENTER] - blocks[block + LEAVE];
    this.#block = block;
    this.#slot = slot - 1;
    this.next();
  }

  next(): void {
    this.#slot += 1;
    const [blocks, block] = [this.#blocks, this.#block];
    this.most = this.after;
    this.fewest = this.after;
    this.arrivals = 0;
    if (block === NONE || blocks[block + SLOT] !== this.#slot) return;
    this.most += blocks[block + ENTER] + blocks[block + SURGE];
    this.fewest -= blocks[block + LEAVE] + blocks[block + RECREATED];
    this.after += blocks[block + ENTER] - blocks[block + LEAVE];
    this.arrivals = blocks[block + ARRIVE];
    this.#block = blocks[block + NEXT];
  }

  /**
   * Advances to the domain's next slot with a move.
   * @returns whether there is one
   */
  nextTouched(): boolean {
    if (this.#block === NONE) return false;
    this.#slot = this.#blocks[this.#block + SLOT] - 1;
    this.next();
    return true;
  }

  #startOf(domain: number): number {
    const at = lowerBound(this.#domains, domain);
    return this.#domains[at] === domain ? this.#counts[at] : 0;
  }

  #add(domain: number, slot: number, field: number, count: number, arriving: number): void {
    let before = NONE;
    let block = this.#first.get(domain) ?? NONE;
    while (block !== NONE && this.#blocks[block + SLOT] < slot) {
      before = block;
      block = this.#blocks[block + NEXT];
    }
    if (block === NONE || this.#blocks[block + SLOT] !== slot) {
      const next = block;
      block = this.#allocate();
      this.#blocks.fill(0, block, block + FIELDS);
      this.#blocks[block + SLOT] = slot;
      this.#blocks[block + NEXT] = next;
      this.#link(domain, before, block);
    }
    this.#blocks[block + field] += count;
    this.#blocks[block + ARRIVE] += arriving;
    for (let i = ENTER; i < FIELDS; i++) if (this.#blocks[block + i] !== 0) return;
    this.#link(domain, before, this.#blocks[block + NEXT]);
    this.#blocks[block + NEXT] = this.#unused;
    this.#unused = block;
  }

  /** Links a block after `before`, or as the first of its domain. */
  #link(domain: number, before: number, block: number): void {
    if (before !== NONE) this.#blocks[before + NEXT] = block;
    else if (block !== NONE) this.#first.set(domain, block);
    else this.#first.delete(domain);
  }

  #allocate(): number {
    if (this.#unused !== NONE) {
      const block = this.#unused;
      this.#unused = this.#blocks[block + NEXT];
      return block;
    }
    if (this.#used === this.#blocks.length) {
      const larger = new Int32Array(2 * this.#used);
      larger.set(this.#blocks);
      this.#blocks = larger;
    }
    this.#used += FIELDS;
    return this.#used - FIELDS;
  }
}
