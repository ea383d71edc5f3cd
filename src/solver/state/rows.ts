import type { ScheduleRow } from '../core/schedule.ts';

const NONE = -1;
/** V8 keeps lists of up to 64 bytes on its heap, which makes the many states of a small problem cheap to create. */
const FIRST_SIZE = 16;

/**
 * The rows of a schedule in linked lists by group and by target, for updates in constant time. The lists are unordered,
 * so readers get sorted copies.
 */
export class Rows {
  #group = new Int32Array(FIRST_SIZE);
  #target = new Int32Array(FIRST_SIZE);
  #slot = new Int32Array(FIRST_SIZE);
  #count = new Int32Array(FIRST_SIZE);
  /** Next and previous row of the same group, and of the same target. */
  #nextOfGroup = new Int32Array(FIRST_SIZE);
  #previousOfGroup = new Int32Array(FIRST_SIZE);
  #nextOfTarget = new Int32Array(FIRST_SIZE);
  #previousOfTarget = new Int32Array(FIRST_SIZE);
  readonly #firstOfGroup: Int32Array;
  readonly #firstOfTarget: Int32Array;
  /** Indices of deleted rows, for reuse. */
  readonly #unused: number[] = [];
  #rows = 0;

  constructor(groups: number, nodes: number) {
    this.#firstOfGroup = new Int32Array(groups).fill(NONE);
    this.#firstOfTarget = new Int32Array(nodes).fill(NONE);
  }

  /** Changes the count of a row, creating or deleting the row as needed. */
  change(group: number, target: number, slot: number, count: number): void {
    let row = this.#firstOfGroup[group];
    while (row !== NONE && (this.#target[row] !== target || this.#slot[row] !== slot))
      row = this.#nextOfGroup[row];
    if (row === NONE) row = this.#insert(group, target, slot);
    this.#count[row] += count;
    if (this.#count[row] === 0) this.#delete(row);
  }

  /** Rows that move replicas of a group away. */
  leaving(group: number): ScheduleRow[] {
    const rows: ScheduleRow[] = [];
    for (let row = this.#firstOfGroup[group]; row !== NONE; row = this.#nextOfGroup[row])
      rows.push(this.#read(row));
    return inOrder(rows);
  }

  /** Rows that move replicas to a node, of the groups from `first` to before `end`. */
  arriving(target: number, first = 0, end = this.#firstOfGroup.length): ScheduleRow[] {
    const rows: ScheduleRow[] = [];
    for (let row = this.#firstOfTarget[target]; row !== NONE; row = this.#nextOfTarget[row])
      if (this.#group[row] >= first && this.#group[row] < end) rows.push(this.#read(row));
    return inOrder(rows);
  }

  *all(): Generator<ScheduleRow> {
    for (let target = 0; target < this.#firstOfTarget.length; target++) yield* this.arriving(target);
  }

  #read(row: number): ScheduleRow {
    return [this.#group[row], this.#target[row], this.#slot[row], this.#count[row]];
  }

  #insert(group: number, target: number, slot: number): number {
    const row = this.#unused.pop() ?? this.#rows++;
    if (row === this.#group.length) this.#grow();
    this.#group[row] = group;
    this.#target[row] = target;
    this.#slot[row] = slot;
    this.#count[row] = 0;
    link(this.#nextOfGroup, this.#previousOfGroup, this.#firstOfGroup, group, row);
    link(this.#nextOfTarget, this.#previousOfTarget, this.#firstOfTarget, target, row);
    return row;
  }

  #delete(row: number): void {
    unlink(this.#nextOfGroup, this.#previousOfGroup, this.#firstOfGroup, this.#group[row], row);
    unlink(this.#nextOfTarget, this.#previousOfTarget, this.#firstOfTarget, this.#target[row], row);
    this.#unused.push(row);
  }

  #grow(): void {
    const doubled = (list: Int32Array) => {
      const larger = new Int32Array(list.length * 2);
      larger.set(list);
      return larger;
    };
    this.#group = doubled(this.#group);
    this.#target = doubled(this.#target);
    this.#slot = doubled(this.#slot);
    this.#count = doubled(this.#count);
    this.#nextOfGroup = doubled(this.#nextOfGroup);
    this.#previousOfGroup = doubled(this.#previousOfGroup);
    this.#nextOfTarget = doubled(this.#nextOfTarget);
    this.#previousOfTarget = doubled(this.#previousOfTarget);
  }
}

function inOrder(rows: ScheduleRow[]): ScheduleRow[] {
  return rows.length < 2 ? rows : rows.sort((a, b) => a[0] - b[0] || a[1] - b[1] || a[2] - b[2]);
}

function link(next: Int32Array, previous: Int32Array, first: Int32Array, list: number, row: number): void {
  const head = first[list];
  next[row] = head;
  previous[row] = NONE;
  if (head !== NONE) previous[head] = row;
  first[list] = row;
}

function unlink(next: Int32Array, previous: Int32Array, first: Int32Array, list: number, row: number): void {
  if (previous[row] === NONE) first[list] = next[row];
  else next[previous[row]] = next[row];
  if (next[row] !== NONE) previous[next[row]] = previous[row];
}
