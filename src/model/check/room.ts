import { formatMoney, money } from '../decimal.ts';
import type { RoomPlace } from '../plan/room.ts';
import type { Level } from '../plan.ts';
import { isShared } from '../snapshot/volumes.ts';
import type { Snapshot } from '../snapshot.ts';
import { counted } from '../values/counted.ts';
import { perObject } from '../values/memoized.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { walkDevices } from './device-capacity.ts';
import { nodeChargesToday, unbilledNodes } from './end-state.ts';
import type { RoomDemand } from './facts.ts';
import { type IndexedSnapshot, indexSnapshot } from './indexed-snapshot.ts';
import { latePlaces } from './late-places.ts';
import { replay } from './replay.ts';
import { spareNodes } from './reserve-scenarios.ts';
import { type Binding, SimulatedScheduler } from './simulated-scheduler.ts';
import { spotPlaces } from './spot-places.ts';
import type { StartedCosts } from './started-calls.ts';
import { hostedInTheEnd } from './unmet.ts';
import { NOWHERE, withPending } from './would-fit.ts';

/**
 * The objective of `makeRoom`: pods without a place, what new nodes and calls add to the cost, and moves.
 * @param unmet what is left of a drain or a repair
 */
export function roomLevels(
  { indexed, options, plan, replay: replayed, room: given }: CheckContext,
  calls?: StartedCosts['added'],
  unmet = 0,
): Pick<Level, 'name' | 'value'>[] {
  const places = plan.room?.places ?? [];
  const wanted = (given?.demand ?? []).reduce((sum, { pods }) => sum + pods, 0);
  const moves = replayed.reduce((sum, { stated }) => sum + stated.length, 0);
  const unbilled = unbilledNodes(indexed, options);
  const hosted = hostedInTheEnd(indexed, replayed);
  const used = spareNodes(indexed, options, plan).union(new Set(places.map(({ node }) => node)));
  const added = indexed.nodes.filter(
    ({ name }, n) => unbilled.has(name) && (hosted[n] > 0 || used.has(name)),
  );
  const price =
    nodeChargesToday(indexed, options, new Set(added.map(({ name }) => name))) -
    nodeChargesToday(indexed, options);
  const { objective } = options;
  const [traffic, delay] = [calls?.traffic, calls?.communication].map((rise = 0n) => (rise > 0n ? rise : 0n));
  const isWeighted = objective.kind === 'weighted';
  const ofCalls = traffic + (isWeighted ? delay : 0n);
  const cost: Pick<Level, 'name' | 'value'> =
    objective.kind === 'weighted'
      ? { name: 'weighted', value: formatMoney(price + ofCalls + money(objective.alpha) * BigInt(moves)) }
      : { name: 'price', value: formatMoney(price + ofCalls) };
  return [
    { name: 'unmet', value: String(unmet + Math.max(0, wanted - places.length)) },
    ...(unbilled.size > 0 || ofCalls > 0n ? [cost] : []),
    ...(delay > 0n && !isWeighted ? [{ name: 'communication' as const, value: formatMoney(delay) }] : []),
    { name: 'moves', value: String(moves) },
  ];
}

/**
 * Rule room: after the last slot, kube-scheduler accepts the pods of `room.places` on their nodes, in that order. A
 * gang has places for all its pods or for none, and `room.unplaced` counts the rest. The places keep their latency
 * limits. Excess in pods, for the plan as a whole.
 */
export function room(context: CheckContext): Violation[] {
  const { plan, room: given } = context;
  if (!plan.room) return [];
  const { demand = [] } = given ?? {};
  const { places, unplaced } = plan.room;
  const subjectOf = ({ workload, surge }: Pick<RoomPlace, 'workload' | 'surge'>): string =>
    surge ? `rollout ${workload}` : workload;
  const nameOf = ({ key, isSurge }: RoomDemand): string => subjectOf({ workload: key, surge: isSurge });
  const [placed, left] = [Map.groupBy(places, subjectOf), Map.groupBy(unplaced, subjectOf)];
  const placedOf = (one: RoomDemand): number => placed.get(nameOf(one))?.length ?? 0;
  const wanted = new Map(demand.map((one) => [nameOf(one), one.pods]));
  const miscounted = [...new Set([...wanted.keys(), ...placed.keys(), ...left.keys()])].flatMap((subject) => {
    const waiting = (left.get(subject) ?? []).reduce((sum, { pods }) => sum + Math.max(0, pods), 0);
    const [listed, pods] = [(placed.get(subject)?.length ?? 0) + waiting, wanted.get(subject) ?? 0];
    const message = `the plan lists ${counted(listed, 'pods')} of ${subject}, but ${pods} need room`;
    return listed === pods ? [] : [violation(subject, Math.abs(listed - pods), message)];
  });
  const split = [...Map.groupBy(demand, ({ gang }) => gang)].flatMap(([gang, members]) => {
    const missing = members.reduce((sum, one) => sum + one.pods - placedOf(one), 0);
    if (gang === undefined || missing <= 0 || !members.some(placedOf)) return [];
    const subject = nameOf(members[0]);
    return [
      violation(subject, missing, `the gang of ${subject} lacks a place for ${counted(missing, 'pods')}`),
    ];
  });
  if (miscounted.length > 0 || places.length === 0) return [...miscounted, ...split];
  const refused = Map.groupBy(refusedPlaces(context, places), subjectOf);
  return [
    ...split,
    ...spotPlaces(context).map(({ subject, pods, message }) => violation(subject, pods, message)),
    ...(given ? latePlaces(given.snapshot, context) : []).map((subject) =>
      violation(subject, 1, `the places of pending pods break the latency limit of ${subject}`),
    ),
    ...Array.from(refused, ([subject, some]) =>
      violation(
        subject,
        some.length,
        `after the plan, a pod of ${some[0].workload} does not fit on ${some[0].node}`,
      ),
    ),
  ];
}

function violation(subject: string, pods: number, message: string): Violation {
  return { rule: 'room', slot: 0, subject, excess: String(pods), message };
}

/** Resources that only pending replicas request are indexed once such a replica exists. */
const withPendingIndexed = perObject((_: IndexedSnapshot, given: Snapshot) =>
  indexSnapshot(withPending(given)),
);

function refusedPlaces(
  { indexed: withoutPending, options, plan, room: given }: CheckContext,
  places: readonly RoomPlace[],
): RoomPlace[] {
  if (!given) return [...places];
  const indexed = withPendingIndexed(withoutPending, given.snapshot);
  const { nodes, workloads } = indexed;
  const replayed = replay(indexed, plan);
  const unbilled = unbilledNodes(withoutPending, options);
  const unusable = options.makeRoom ? unbilled.intersection(new Set(options.exclude.nodes)) : unbilled;
  const staying = spareNodes(withoutPending, options, plan)
    .union(new Set(options.keep?.nodes))
    .union(new Set(places.map(({ node }) => node)).difference(unusable));
  const staysEmpty = (n: number): boolean =>
    staying.has(nodes[n].name) && (nodes[n].billedWhenEmpty || nodes[n].price !== undefined);
  const closed = new Set([NOWHERE, ...(options.drain?.nodes ?? [])]);
  const scheduler = new SimulatedScheduler(indexed, replayed, staysEmpty, closed);
  const { devices } = walkDevices(indexed, replayed);
  const bindings = places.map((place): Binding & { place: RoomPlace } => ({
    place,
    workload: indexed.findWorkload(place.workload) ?? -1,
    node: indexed.findNode(place.node) ?? -1,
  }));
  const pending = bindings.filter(({ place }) => !place.surge);
  const rollouts = Map.groupBy(
    bindings.filter(({ place }) => place.surge),
    ({ workload }) => workload,
  );
  const sharesVolume = ({ workload }: Binding): boolean => {
    const { key, volumes, counts } = workloads[workload];
    const isAlone = counts.length === 1 && pending.filter((one) => one.workload === workload).length === 1;
    return volumes.some(
      (volume) =>
        !isShared(volume) &&
        (!isAlone || withoutPending.claimUsers(key.split('/')[0], volume.claim ?? '') > 0),
    );
  };
  const refused = [[], ...rollouts.values()].flatMap((surge) => {
    const together = [...pending, ...surge];
    const withoutDevice = [...Map.groupBy(together, ({ node }) => node)].flatMap(([node, some]) => {
      const own = devices.get(node);
      return !own || own.fit(some.map(({ workload }) => own.shareOf(workloads[workload].requests)))
        ? []
        : some;
    });
    return [...scheduler.refused(together), ...withoutDevice];
  });
  return [...new Set([...refused, ...pending.filter(sharesVolume)])].map(({ place }) => place);
}
