/** How the options `keep` and `drain` change the nodes that stay for a load balancer. */

import type { Snapshot } from '../snapshot.ts';

/** A load balancer keeps this many nodes, so that it survives the loss of one. */
const ENTRY_NODES = 2;

type Noted = Pick<Snapshot, 'nodes' | 'facts'>;

/** The nodes that the conversion kept for load balancers, and whose place the nodes of the option `keep` take. */
export function replacedEntryNodes(snapshot: Noted, keep: readonly string[] = []): Set<string> {
  const replaced = new Set<string>();
  const chosen = keep.length > 0 ? new Set(snapshot.facts?.replaceableNodes) : replaced;
  if (chosen.size === 0) return replaced;
  // Resolved options also list the nodes that the snapshot retains, perhaps only for a while. Those do not count.
  const retained = new Set(
    snapshot.nodes.flatMap(({ name, removable }) => (removable === false ? name : [])),
  );
  const staying = new Set(keep).difference(retained).intersection(usableNodes(snapshot)).union(chosen);
  const entries = snapshot.facts?.balancers ?? [];
  for (const name of [...chosen.difference(new Set(keep))].sort().reverse()) {
    const isSpare = entries.every(
      ({ nodes }) => !nodes.includes(name) || nodes.filter((each) => staying.has(each)).length > ENTRY_NODES,
    );
    if (isSpare && staying.delete(name)) replaced.add(name);
  }
  return replaced;
}

/** The nodes that a drain must keep, because it takes those that would have stayed for a load balancer. */
export function entryStandIns(
  snapshot: Noted,
  drained: readonly string[] = [],
  keep: readonly string[] = [],
): string[] {
  const leaving = new Set(drained);
  const retained = new Set(
    snapshot.nodes.flatMap(({ name, removable }) => (removable === false ? name : [])),
  );
  const [usable, staying] = [usableNodes(snapshot).difference(leaving), retained.union(new Set(keep))];
  return (snapshot.facts?.balancers ?? [])
    .filter(({ nodes }) => nodes.some((name) => leaving.has(name) && retained.has(name)))
    .flatMap(({ nodes }) => {
      const left = nodes.filter((name) => usable.has(name));
      return left.sort((a, b) => Number(staying.has(b)) - Number(staying.has(a))).slice(0, ENTRY_NODES);
    });
}

function usableNodes({ nodes }: Noted): Set<string> {
  return new Set(
    nodes.flatMap(({ name, ready, unschedulable }) => (ready === false || unschedulable ? [] : name)),
  );
}
