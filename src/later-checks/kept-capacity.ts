/**
 * Where a loss lacks capacity anyway, its pods fit only just, so any new pod changes which of them stay Pending. It may
 * also start on a node that the run has added. So a run compares the capacity with that of the cluster without it.
 */
import { type IndexedSnapshot, indexSnapshot } from '../model/check/indexed-snapshot.ts';
import { beyondHelp, outagesAt, workloadsOf } from '../model/check/outages.ts';
import { replay } from '../model/check/replay.ts';
import { type NamedLoss, Scenarios } from '../model/check/reserve-scenarios.ts';
import { suitsNode } from '../model/check/short-room.ts';
import { inForce } from '../model/options/in-force.ts';
import type { ResolvedOptions } from '../model/options.ts';
import type { PlanClaim } from '../model/plan.ts';
import { outageLevels } from '../model/snapshot/reserve.ts';
import type { Snapshot } from '../model/snapshot.ts';

/**
 * Tells whether a loss would lack capacity without the run too, and leaves its pods as much of it with the run.
 * @param added the run's new nodes
 * @returns a test of the subject of a violation
 */
export function keepsCapacityIn(
  snapshot: Snapshot,
  options: ResolvedOptions,
  slots: PlanClaim['slots'],
  added: ReadonlySet<string>,
): (subject: string) => boolean {
  const indexed = indexSnapshot(inForce(snapshot, options), options);
  const { nodes, resources } = indexed;
  const after = new Scenarios(indexed, options, replay(indexed, { slots }), new Set());
  const withoutRun = [...nodes.keys()].filter(
    (node) => nodes[node].ready && !nodes[node].unschedulable && !added.has(nodes[node].name),
  );
  const losses = new Map<string, NamedLoss>([
    ...outageLevels(options.reserve)
      .flatMap((level) => outagesAt(indexed, level))
      .map((outage) => [outage.subject, outage] as const),
    ...after.nodesInUse.map((node) => [`node-loss ${nodes[node].name}`, after.lossOf(node)] as const),
  ]);
  return (subject) => {
    const loss = losses.get(subject);
    if (!loss) return false;
    const { pending, bound } = after.afterLoss(loss, beyondHelp(loss, after));
    const stranded = [...workloadsOf(pending)];
    const isUsable = (node: number): boolean =>
      !loss.nodes.has(node) && stranded.some((workload) => suitsNode(indexed, workload, node));
    const [before, left] = [withoutRun, after.targets].map((some) => some.filter(isUsable));
    const lost = [...pending, ...bound.filter(({ node }) => isUsable(node))];
    const amounts = [...resources.keys()].map((resource) => {
      const capacityOf = (some: Iterable<number>): bigint =>
        total(some, (node) => allocatableOn(indexed, node, resource));
      // The loss of a new node stands for that of an old one of its size.
      const isNewNode = !loss.level && [...loss.nodes].some((node) => added.has(nodes[node].name));
      const kept = capacityOf(left);
      const needed =
        kept -
        total(left, (node) => after.freeOn(node, resource) ?? 0n) +
        total(
          lost,
          ({ workload }) =>
            indexed.workloads[workload].requests.find((each) => each.resource === resource)?.units ?? 0n,
        );
      return { kept, needed, had: capacityOf(before) - (isNewNode ? capacityOf(loss.nodes) : 0n) };
    });
    return (
      amounts.some(({ had, needed }) => had > 0n && had < needed) &&
      amounts.every(({ kept, had, needed }) => kept >= had || kept >= needed)
    );
  };
}

function allocatableOn({ allocatable, resources }: IndexedSnapshot, node: number, resource: number): bigint {
  return allocatable[node * resources.length + resource] ?? 0n;
}

function total<Item>(items: Iterable<Item>, amountOf: (item: Item) => bigint): bigint {
  return Iterator.from(items).reduce((sum, item) => sum + amountOf(item), 0n);
}
