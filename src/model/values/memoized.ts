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

/** Computes a value when it is first needed. */
export function once<Value>(compute: () => Value): () => Value {
  return memoized<void, Value>(compute);
}
