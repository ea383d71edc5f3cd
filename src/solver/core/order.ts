/** Compares level by level, over the levels of `a`. */
export function byLevels(a: readonly number[], b: readonly number[]): number {
  for (let level = 0; level < a.length; level++)
    if (a[level] !== b[level]) return a[level] < b[level] ? -1 : 1;
  return 0;
}

/** Binary search: the first index from `start` whose value is at least `value`; `end` if there is none. */
export function lowerBound(sorted: ArrayLike<number>, value: number, start = 0, end = sorted.length): number {
  let [low, high] = [start, end];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
