import { hintChangesIn, isHarmless } from '../bill/hint-charges.ts';
import { withStandIns } from '../network/externals.ts';
import { goalOf } from '../options/goals.ts';
import { billedNodes } from '../options/node-choice.ts';
import type { Options } from '../options.ts';
import { byName, countsOf, occupiedNodes } from '../snapshot/placement.ts';
import { type Snapshot, workloadKey } from '../snapshot.ts';

/** Keeps the empty nodes without which topology hints would change. Even a plan without moves would remove them. */
export function withHintedNodes(given: Snapshot, options: Options): Options {
  if (
    !['save', 'repair'].includes(goalOf(options)) ||
    !given.workloads.some(({ routing }) => routing === 'zone-hints')
  )
    return options;
  const snapshot = withStandIns(given);
  const changes = hintChangesIn(snapshot);
  if (!changes) return options;
  const fixed = given.nodes.flatMap(({ name, removable }) => (removable === false ? name : []));
  const staying = occupiedNodes(given).union(new Set([...fixed, ...(options.keep?.nodes ?? [])]));
  const needed = new Set(billedNodes(given).toSorted(byName)).difference(staying);
  const counts = new Map(snapshot.workloads.map((each) => [workloadKey(each), countsOf(each)]));
  const suffice = (nodes: ReadonlySet<string>): boolean =>
    changes({ nodes: staying.union(nodes), replicasOf: (key) => counts.get(key) ?? [] }).every(isHarmless);
  if (suffice(new Set())) return options;
  // One zone may be able to lose a node only after another has.
  for (let before = Infinity; needed.size < before; ) {
    before = needed.size;
    for (const name of [...needed]) if (suffice(needed.difference(new Set([name])))) needed.delete(name);
  }
  return { ...options, keep: { nodes: [...(options.keep?.nodes ?? []), ...needed] } };
}
