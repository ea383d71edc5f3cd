/** Finds the name that a misspelt one stands for. */

/** Whether `given` abbreviates `name`, or differs from it by at most `maxEdits` edits. */
export function isSimilar(given: string, name: string, maxEdits = 1): boolean {
  if (given.length >= 3 && name.startsWith(given)) return true;
  return isWithinEdits(given, name, maxEdits);
}

/** The most similar name, ignoring case, hyphens and underscores. Undefined if none is similar. */
export function nearestName(given: string, names: readonly string[]): string | undefined {
  const word = plain(given);
  // Two edits turn a short word into an unrelated one.
  const maxEdits = word.length < 8 ? 1 : 2;
  for (let edits = 0; edits <= maxEdits; edits++) {
    const found = names.find((name) => isWithinEdits(word, plain(name), edits));
    if (found !== undefined) return found;
  }
  return names.find((name) => isSimilar(word, plain(name), 0));
}

/** The names that share the most pairs of letters with `given`, for their length, even if none is similar. */
export function nearestNames(given: string, names: readonly string[], count: number): string[] {
  const pairsOf = (text: string): Set<string> => {
    const word = ` ${plain(text.slice(0, 100))}`;
    return new Set(Array.from(word, (_, i) => word.slice(i, i + 2)));
  };
  const own = pairsOf(given);
  return names
    .map((name) => ({ name, pairs: pairsOf(name) }))
    .map(({ name, pairs }) => ({ name, share: own.intersection(pairs).size / (own.size + pairs.size) }))
    .sort((a, b) => b.share - a.share)
    .slice(0, count)
    .map(({ name }) => name);
}

function plain(text: string): string {
  return text.toLowerCase().replaceAll(/[-_]/g, '');
}

/** An edit adds, drops or changes one letter, or swaps two adjacent ones. */
function isWithinEdits(given: string, name: string, edits: number): boolean {
  if (given === name) return true;
  if (edits === 0 || Math.abs(given.length - name.length) > edits) return false;
  let start = 0;
  while (given[start] === name[start]) start++;
  const [a, b] = [given.slice(start), name.slice(start)];
  const skipping = (inA: number, inB: number): boolean =>
    isWithinEdits(a.slice(inA), b.slice(inB), edits - 1);
  const isSwap = a[0] === b[1] && a[1] === b[0];
  return skipping(1, 1) || skipping(1, 0) || skipping(0, 1) || (isSwap && skipping(2, 2));
}
