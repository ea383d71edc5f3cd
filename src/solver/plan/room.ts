/** The places of pending pods in the plan's format, and why the other pods have none. */

import { formatMoney, minBigint } from '../../model/decimal.ts';
import { formatCommunication } from '../../model/network/communication.ts';
import type { ResolvedOptions } from '../../model/options.ts';
import type { PlanRoom, Unplaced } from '../../model/plan/room.ts';
import type { Charges } from '../../model/plan/statement.ts';
import type { Level, Plan } from '../../model/plan.ts';
import type { PendingPods } from '../../model/problem/room-form.ts';
import { readableUnits } from '../../model/quantity.ts';
import { gapOf } from '../../model/score.ts';
import type { BeforeAndAfter } from '../../model/snapshot/bill.ts';
import { counted } from '../../model/values/counted.ts';
import { EMPTY_SCHEDULE } from '../core/schedule.ts';
import { costAfter } from '../costs/calls.ts';
import { moneyText, moneyUnits } from '../costs/money.ts';
import type { Placed } from '../make-room/complete.ts';
import { addedCosts } from '../room/ranking.ts';

export function planRoom(placed: Placed): PlanRoom {
  const { places, held } = placed.end;
  const { problem, room } = placed.bounds.start;
  const { nodeNames, priced, bill } = problem;
  const byPod = Map.groupBy(places, ({ pod }) => pod);
  const nameOf = ({ name, isSurge }: PendingPods) => ({ workload: name, ...(isSurge && { surge: true }) });
  return {
    places: places.map(({ pod, node }) => ({ ...nameOf(pod), node: nodeNames[node] })),
    nodes: held.map((n) => ({
      node: nodeNames[n],
      ...(priced[n] === 1 && { pricePerHour: moneyText(problem, bill[n]) }),
    })),
    unplaced: room.pending.flatMap((pod) => {
      const pods = pod.count - (byPod.get(pod)?.length ?? 0);
      if (pods <= 0) return [];
      const { message, ...reason } = reasonOf(placed, pod, (one) => byPod.get(one)?.length ?? 0);
      return [{ ...nameOf(pod), pods, ...reason, message: message + spotLimitText(pod) }];
    }),
  };
}

/** Idle spot nodes beside a pod without a place need an explanation. */
function spotLimitText({ avoidsSpot, filters }: PendingPods): string {
  const share = filters.find((filter) => filter.kind === 'spot-share');
  if (share) return `; at most ${counted(share.most, 'replicas')} may run on spot nodes`;
  return avoidsSpot ? '; it may not run on spot nodes' : '';
}

function reasonOf(
  { bounds, proof, late }: Placed,
  pod: PendingPods,
  placedOf: (pod: PendingPods) => number,
): Pick<Unplaced, 'reason' | 'proved' | 'message'> {
  const { room } = bounds.start;
  const { resources, resourceNames, resourceUnit, capacity } = room;
  const proved = (reason: Unplaced['reason'], message: string) => ({ reason, proved: true, message });
  const text = (k: number, amount: number): string =>
    readableUnits(resourceNames[k], BigInt(Math.floor(amount)) * resourceUnit[k]);
  if (!bounds.fitsAlone(pod)) {
    const nodes = [...pod.allowed.keys()].filter((node) => pod.allowed[node]);
    if (nodes.length === 0)
      return proved('no-node', 'no schedulable node matches its selectors, tolerations and volumes');
    const isLarger = (node: number, k: number): boolean =>
      bounds.amountOf(pod, k) > capacity[node * resources + k];
    if (nodes.some((node) => !resourceNames.some((_, k) => isLarger(node, k))))
      return proved('pinned', 'pods that cannot move leave too little room on every node that could hold it');
    const k = resourceNames.findIndex((_, each) => nodes.every((node) => isLarger(node, each)));
    const request = k < 0 ? '' : `${text(k, bounds.amountOf(pod, k))} ${resourceNames[k]}, which is `;
    return proved('too-large', `it requests ${request}more than any node that it may run on has`);
  }
  const gang = room.pending.filter((other) => pod.gang !== undefined && other.gang === pod.gang);
  const blocker = gang.find((other) => !bounds.fitsAlone(other));
  if (blocker) return proved('gang', `${blocker.name} of its gang fits on no node`);
  const wanted = (one: PendingPods): number =>
    gang.includes(one) ? one.count : Number(one === pod) + (one.isSurge ? 0 : placedOf(one));
  const k = bounds.scarceResource(room.pending, wanted);
  if (k >= 0) {
    const others = room.pending.filter((one) => !one.isSurge);
    const left = others.reduce((sum, one) => sum - placedOf(one) * bounds.amountOf(one, k), bounds.pooled(k));
    const need = (gang.length > 0 ? gang : [pod]).reduce(
      (sum, one) => sum + (gang.length > 0 ? one.count : 1) * bounds.amountOf(one, k),
      0,
    );
    const who = gang.length > 0 && !pod.isSurge ? 'its gang' : 'it';
    const message = `${who} needs ${text(k, need)} ${resourceNames[k]}, and the whole cluster has ${text(k, Math.max(0, left))} left`;
    return proved('capacity', message);
  }
  const limit = late?.get(pod);
  if (limit)
    return {
      reason: 'no-room',
      proved: false,
      message: `the search found no place within the latency limit of ${limit}`,
    };
  if (proof?.isExhaustive)
    return proved('no-room', 'no moves that the rules and options allow make room for it');
  const message = proof
    ? 'the search found no moves that make room for it'
    : 'no node can take it after this plan';
  return { reason: 'no-room', proved: false, message };
}

/** The levels of `makeRoom`. Undefined without it. @param unmet what is left of a drain or a repair */
export function roomLevels(
  placed: Placed | undefined,
  { objective }: ResolvedOptions,
  unmet = 0,
): Level[] | undefined {
  if (!placed?.proof || !placed.layout) return undefined;
  const { layout, proof } = placed;
  const { problem, room, state, places } = layout;
  const level = (
    name: Level['name'],
    value: bigint,
    least: bigint,
    text: (amount: bigint) => string = String,
  ): Level => {
    const bound = proof.isExhaustive && unmet === 0 ? value : minBigint(value, least);
    return { name, value: text(value), bound: text(bound), gap: gapOf(value, bound) };
  };
  const { cost, calls, communication } = addedCosts(layout);
  const costName = objective.kind === 'weighted' ? 'weighted' : 'price';
  const wanted = room.pending.reduce((sum, { count }) => sum + count, 0);
  return [
    level('unmet', BigInt(unmet + wanted - places.length), BigInt(proof.unmet)),
    ...(room.unbilled.includes(1) || calls > 0n
      ? [level(costName, cost, moneyUnits(problem, proof.cost), formatMoney)]
      : []),
    ...(communication > 0n ? [level('communication', communication, 0n, formatMoney)] : []),
    level('moves', BigInt(state.moves), BigInt(proof.moves)),
  ];
}

export interface StartedCalls {
  readonly charges: { before: Charges; after: Charges };
  readonly communication?: Plan['communication'];
  readonly terms?: Pick<Plan['objective'], 'traffic' | 'communication'>;
}

/** The figures about calls once the pods of `makeRoom` run. Only pods with traffic change them. */
export function startedCalls(
  placed: Placed | undefined,
  running: StartedCalls['charges'],
  options: ResolvedOptions,
): StartedCalls {
  if (!placed?.layout) return { charges: running };
  const { problem, calls, places } = placed.layout;
  if (!places.some(({ pod }) => !pod.isSurge && calls.hasTraffic(pod.workload))) return { charges: running };
  const today = running.before.traffic;
  const { charges, bytes } = calls.total;
  const before = costAfter(problem, EMPTY_SCHEDULE);
  const isTimed = problem.longestRoundTrip > 0;
  const change = (from: bigint, by: bigint): BeforeAndAfter => ({
    before: formatMoney(from),
    after: formatMoney(from + by),
  });
  return {
    charges: {
      ...running,
      after: { ...running.after, traffic: today === undefined ? undefined : today + charges },
    },
    communication: isTimed ? formatCommunication(before, before + bytes) : undefined,
    terms: {
      ...(isTimed &&
        options.communicationPrice !== undefined && {
          communication: change(calls.priceOf(before), calls.priceOf(bytes)),
        }),
      ...(today !== undefined && { traffic: change(today, charges) }),
    },
  };
}
