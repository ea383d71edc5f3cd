/**
 * An upload is converted without regard to any plan, so a place for a future pod goes to the node that is fullest at
 * that moment. This moves the places back to where the plan leaves room for them.
 */

import { indexSnapshot } from '../model/check/indexed-snapshot.ts';
import { maxBigint } from '../model/decimal.ts';
import { formatUnits, resourceUnits } from '../model/quantity.ts';
import type { Node, Snapshot } from '../model/snapshot.ts';

interface Holder {
  readonly was: Node;
  readonly is: Node;
}

/** Undefined if there are no such places, if further pods need one, or if a planned node can no longer give it. */
export function withPlannedPlaces(
  latest: Snapshot,
  planned: Pick<Snapshot, 'nodes' | 'facts'>,
): Snapshot | undefined {
  const [then, now] = [planned, latest].map(
    ({ facts }) => new Map(facts?.futurePods?.map(({ subject, nodes }) => [subject, nodes])),
  );
  const unplaced = new Set(planned.facts?.unplacedOwners);
  if (now.size === 0 || !new Set(now.keys()).isSubsetOf(unplaced.union(then))) return undefined;
  const chosen = new Set([...then.values()].flat());
  const holding = new Set([...now.values()].flat());
  const names = chosen.union(holding);
  const earlier = new Map(planned.nodes.map((node) => [node.name, node]));
  const holders = latest.nodes.flatMap((is): Holder | [] => {
    const was = names.has(is.name) && earlier.get(is.name);
    return was && (!chosen.has(is.name) || admission(was) === admission(is)) ? { was, is } : [];
  });
  if (holders.length < names.size) return undefined;
  // Pods that had no place get none from the room that the moves free.
  const gained = new Set([...unplaced].flatMap((subject) => now.get(subject) ?? [])).difference(chosen);
  const summed = holders.filter(({ is }) => !gained.has(is.name));
  const restored = new Map(
    holders.map(({ was, is }): [string, Node] => {
      const { removable, removableReason } =
        is.removable === false && is.removableReason !== 'capacity-buffer' ? is : was;
      return [
        is.name,
        { ...is, allocatable: plannedCapacity({ was, is }, summed), removable, removableReason },
      ];
    }),
  );
  const snapshot = { ...latest, nodes: latest.nodes.map((node) => restored.get(node.name) ?? node) };
  return isOverfull(snapshot, chosen) ? undefined : snapshot;
}

function admission({ labels, taints, ready, unschedulable }: Node): string {
  return JSON.stringify([labels, taints, ready, unschedulable]);
}

/** Moving places keeps the sum of the capacities. Whatever the sum has lost, any of the nodes may have lost. */
function plannedCapacity({ was, is }: Holder, all: readonly Holder[]): Node['allocatable'] {
  const amounts = Object.keys({ ...was.allocatable, ...is.allocatable }).map((resource) => {
    const unitsOf = ({ allocatable }: Node): bigint => resourceUnits(resource, allocatable[resource] ?? 0);
    const lost = all.reduce((sum, each) => sum + unitsOf(each.was) - unitsOf(each.is), 0n);
    return [resource, formatUnits(resource, maxBigint(0n, unitsOf(was) - maxBigint(0n, lost)))];
  });
  return Object.fromEntries(amounts);
}

function isOverfull(snapshot: Snapshot, names: ReadonlySet<string>): boolean {
  const { nodes, resources, use, allocatable } = indexSnapshot(snapshot);
  return use.some(
    (amount, cell) =>
      names.has(nodes[Math.floor(cell / resources.length)].name) && amount > (allocatable[cell] ?? amount),
  );
}
