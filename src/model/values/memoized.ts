/** Computes each key's value once. Objects count by identity, so the result must not outlive the call that reads them. */
export function memoized<Key, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const known = new Map<Key, Value>();
  return (key) => {
    let value = known.get(key);
    if (value === undefined && !known.has(key)) {
      value = compute(key);
      known.set(key, value);
    }
    return value as Value;
  };
}

/** Names come from requests, so a process keeps only so many, and no long ones. */
const KEPT_NAMES = { count: 4_096, length: 63 };

/** Computes what a name says once for all callers. `compute` must be pure, and nobody may change its result. */
export function perName<Value>(compute: (name: string) => Value): (name?: string) => Value {
  const known = new Map<string, Value>();
  return (name = '') => {
    let value = known.get(name);
    if (value !== undefined || known.has(name)) return value as Value;
    if (name.length > KEPT_NAMES.length) return compute(name);
    // A slice would keep the whole text of its request in memory.
    const copy = [...name].join('');
    value = compute(copy);
    if (known.size === KEPT_NAMES.count) known.clear();
    known.set(copy, value);
    return value;
  };
}

/** Computes a value when it is first needed. */
export function once<Value>(compute: () => Value): () => Value {
  return memoized<void, Value>(compute);
}

/**
 * Computes a value once for each object, and keeps it for as long as that object lives. Further arguments count only
 * in the first call.
 * @param ownerOf a part of the input that stands for it. Inputs that share this part share the value.
 */
export function perObject<Input extends object, Value, Rest extends unknown[] = []>(
  compute: (input: Input, ...rest: Rest) => Value,
  ownerOf: (input: Input) => object = (input) => input,
): (input: Input, ...rest: Rest) => Value {
  const known = new WeakMap<object, Value>();
  return (input, ...rest) => {
    const owner = ownerOf(input);
    if (!known.has(owner)) known.set(owner, compute(input, ...rest));
    return known.get(owner) as Value;
  };
}
