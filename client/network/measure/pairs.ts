export type Pair<Node> = readonly [from: Node, to: Node];

const SAMPLES_PER_ZONE_PAIR = 10;

/**
 * All ordered pairs or, above `max`, a sample that covers every pair of zones before it repeats one.
 * @param round rotates the sample through each zone's nodes
 */
export function choosePairs<Node extends { readonly zone: string }>(
  nodes: readonly Node[],
  max: number,
  round = 0,
): Pair<Node>[] {
  const size = nodes.length;
  if (size * (size - 1) <= max)
    // Ordered by offset, so that concurrent measurements start on different nodes.
    return nodes
      .slice(1)
      .flatMap((_, offset) => nodes.map((from, i) => [from, nodes[(i + offset + 1) % size]] as const));
  const zones = [...Map.groupBy(nodes.keys(), (node) => nodes[node].zone).values()];
  const pairs = new Map<number, Pair<Node>>();
  for (let sample = 0; sample < SAMPLES_PER_ZONE_PAIR; sample++)
    for (let offset = 1; offset <= zones.length; offset++)
      for (const [i, sources] of zones.entries()) {
        const targets = zones[(i + offset) % zones.length];
        const turn = round * SAMPLES_PER_ZONE_PAIR + sample + offset;
        const [from, to] = [sources[turn % sources.length], targets[(turn + 1) % targets.length]];
        if (from !== to) pairs.set(from * size + to, [nodes[from], nodes[to]]);
        if (pairs.size === max) return [...pairs.values()];
      }
  return [...pairs.values()];
}

/** Runs up to `concurrency` pairs at once. Exclusive pairs never share a node. */
export async function forEachPair<Node>(
  pairs: readonly Pair<Node>[],
  { concurrency, isExclusive }: { concurrency: number; isExclusive: boolean },
  work: (pair: Pair<Node>) => Promise<void>,
): Promise<void> {
  const waiting = [...pairs];
  const running = new Map<Pair<Node>, Promise<void>>();
  while (waiting.length > 0) {
    const busy = new Set(isExclusive ? [...running.keys()].flat() : []);
    const next =
      running.size < concurrency ? waiting.findIndex(([from, to]) => !busy.has(from) && !busy.has(to)) : -1;
    if (next < 0) await Promise.race(running.values());
    else {
      const [pair] = waiting.splice(next, 1);
      running.set(
        pair,
        work(pair).finally(() => running.delete(pair)),
      );
    }
  }
  await Promise.all(running.values());
}
