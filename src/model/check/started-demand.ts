/** Part of rule reserve: what it demands once the waiting pods run, for a plan with `keepRoom`. */
import type { RoomPlace } from '../plan/room.ts';
import { withPlacedPods } from '../plan/with-places.ts';
import { largestAllowance } from '../replicas/allowance.ts';
import { waitingReplicas } from '../replicas/waiting.ts';
import { byName, unreadyNodes } from '../snapshot/placement.ts';
import type { Snapshot } from '../snapshot.ts';
import { type IndexedSnapshot, indexSnapshot } from './indexed-snapshot.ts';
import { type ReserveDemand, reserveDemand } from './reserve-demand.ts';
import type { RoomOptions } from './room-demand.ts';
import { AMPLE_ROOM, type ShortRoom } from './short-room.ts';
import { placesToday, withoutSucceeded } from './taken-places.ts';
import { NOWHERE } from './would-fit.ts';

export interface StartedDemand {
  /** The snapshot without the lost pods that the waiting ones succeed. */
  readonly snapshot: Snapshot;
  /** Where the waiting pods start without a plan. */
  readonly places: readonly RoomPlace[];
  /** The cluster in which they run there. Its indices are those of the snapshot. */
  readonly indexed: IndexedSnapshot;
  /** They keep the failed nodes, which remain domains of every spread. Holds are judged without the waiting pods. */
  readonly options: RoomOptions;
  readonly demand: ReserveDemand;
}

/**
 * The scenarios that succeed before the plan, once the waiting pods that fit have started. This defines the rule, so the
 * solver takes it as input.
 * @param given the snapshot in force
 * @param exemptsStranded the fact of a stored plan
 */
export function startedDemand(
  given: Snapshot,
  asked: RoomOptions,
  exemptsStranded = false,
): StartedDemand | undefined {
  const { reserve, keepRoom, makeRoom, keep, drain, repair } = asked;
  const waiting = reserve && keepRoom && !makeRoom ? waitingReplicas(given) : undefined;
  if (!waiting?.size) return undefined;
  const pods = [...waiting]
    .sort(([a], [b]) => byName(a, b))
    .flatMap(([workload, count]) => new Array<RoomPlace>(count).fill({ workload, node: NOWHERE }));
  const places = placesToday(given, asked, pods);
  const snapshot = withoutSucceeded(given, places);
  const failed = unreadyNodes(given);
  const options = { reserve, drain, repair, keep: { nodes: [...(keep?.nodes ?? []), ...failed] } };
  const indexed = {
    ...indexSnapshot(withPlacedPods(snapshot, { room: { places } }).snapshot),
    exemptsStranded,
  };
  const placed = Map.groupBy(places, ({ workload }) => workload);
  const indicesOf = (keys: Iterable<string>) =>
    new Set(Array.from(keys, (key) => indexed.findWorkload(key) as number));
  const unfit = waiting.keys().filter((key) => placed.get(key)?.length !== waiting.get(key));
  const demand = excusing(reserveDemand(indexed, options), indicesOf(waiting.keys()), indicesOf(unfit));
  return { snapshot, places, indexed, options, demand };
}

/**
 * A plan may choose other places, so what one loss strands of a waiting workload today is excused in every loss of that kind.
 * @param unfit those with a pod that fits nowhere today. They take room, but need none.
 */
function excusing(
  demand: ReserveDemand,
  waiting: ReadonlySet<number>,
  unfit: ReadonlySet<number>,
): ReserveDemand {
  const widenedBy = (losses: readonly ShortRoom[]): ((own: ShortRoom) => ShortRoom) => {
    const exempt = losses.reduce((all, each) => all.union(each.exempt.intersection(waiting)), unfit);
    const most = largestAllowance(losses.map(({ allowance }) => allowance));
    const ofWaiting = new Map(most.entries().filter(([workload]) => waiting.has(workload)));
    return (own) => ({
      exempt: own.exempt.union(exempt),
      allowance: largestAllowance([own.allowance, ofWaiting]),
      bound: own.bound,
    });
  };
  const widened = widenedBy([...demand.shortNodes.values()]);
  const everywhere = demand.losable.map(
    (_, node) => [node, widened(demand.shortNodes.get(node) ?? AMPLE_ROOM)] as const,
  );
  return {
    ...demand,
    rollouts: demand.rollouts.filter((workload) => !unfit.has(workload)),
    growth: demand.growth.filter(({ workload }) => !unfit.has(workload)),
    shortNodes: new Map(everywhere.filter(([, { exempt, allowance }]) => exempt.size + allowance.size > 0)),
    outages: demand.outages.map((outage) => ({
      ...outage,
      ...widenedBy(demand.outages.filter(({ level }) => level === outage.level))(outage),
    })),
  };
}
