import { ReadError } from './read-error.ts';

/** A power of two. A list has the pods of one workload side by side, so recent values are the ones that recur. */
const SLOTS = 2 ** 16;
const MAX_DEPTH = 500;

/**
 * Hash consing for parsed JSON: equal strings, arrays and records become one value, which nobody may then change.
 * A new value replaces the one in its slot, so the table stays small however long it is used.
 */
export class SharedValues {
  /** An estimate of the heap that all results take in V8. */
  bytes = 0;
  readonly #slots = new Map<number, unknown>();
  /** The hash of the value that was last returned. */
  #hash = 0;

  /** Replaces the fields of a record by equal values that were seen before. The record itself stays its own. */
  shareFields<T extends object>(record: T): T {
    this.#shareChildren(record, 0);
    this.bytes += sizeOf(record);
    return record;
  }

  #share(value: unknown, depth: number): unknown {
    if (typeof value === 'string') this.#hash = hashOf(value);
    else if (typeof value === 'object' && value !== null && !isTimestamp(value))
      this.#shareChildren(value, depth);
    else {
      this.#hash = Number(value) | 0;
      return value;
    }
    const slot = (this.#hash ^ (this.#hash >>> 16)) & (SLOTS - 1);
    const known = this.#slots.get(slot);
    if (isShallowEqual(known, value)) return known;
    // A string from the YAML parser is a slice, which would keep the whole text alive.
    const own = typeof value === 'string' ? JSON.parse(JSON.stringify(value)) : value;
    this.#slots.set(slot, own);
    this.bytes += sizeOf(own);
    return own;
  }

  #shareChildren(parent: object, depth: number): void {
    if (depth > MAX_DEPTH) throw new ReadError(`an object is nested more than ${MAX_DEPTH} levels deep`);
    const children = parent as Record<string | number, unknown>;
    let hash = Number(Array.isArray(parent));
    for (const key of Array.isArray(parent) ? parent.keys() : Object.keys(parent)) {
      children[key] = this.#share(children[key], depth + 1);
      hash = mix(mix(hash, typeof key === 'string' ? hashOf(key) : 0), this.#hash);
    }
    this.#hash = hash;
  }
}

/** Objects from a Kubernetes client library hold dates, which have no fields to compare. */
function isTimestamp(value: object): boolean {
  return typeof Reflect.get(value, 'getTime') === 'function';
}

function mix(hash: number, next: number): number {
  return Math.imul(((hash << 5) | (hash >>> 27)) ^ next, 0x9e3779b1);
}

function hashOf(text: string): number {
  let hash = 2;
  for (let i = 0; i < text.length; i++) hash = mix(hash, text.charCodeAt(i));
  return hash;
}

/** The children are already shared, so they are compared by identity. The order of keys counts. */
function isShallowEqual(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object') return a === b;
  const [left, right] = [a, b] as Record<string, unknown>[];
  const [keys, others] = [Object.keys(left), Object.keys(right)];
  return (
    Array.isArray(a) === Array.isArray(b) &&
    keys.length === others.length &&
    keys.every((key, i) => key === others[i] && Object.is(left[key], right[key]))
  );
}

/** Without the children. */
function sizeOf(value: string | object): number {
  if (typeof value === 'string') return 24 + value.length;
  if (Array.isArray(value)) return 48 + 8 * value.length;
  return Object.keys(value).reduce((sum, key) => sum + 8 + key.length, 32);
}
