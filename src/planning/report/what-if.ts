/** What a report says about added manifests. */

import { laterTrafficRise } from '../../model/advice/later-traffic.ts';
import { formatMoney, maxBigint, minBigint, money, signedMoney } from '../../model/decimal.ts';
import { poolNameOf } from '../../model/options/openable.ts';
import { ROLLOUT_OF } from '../../model/plan/plan-causes.ts';
import type { Plan } from '../../model/plan.ts';
import { resourceUnits } from '../../model/quantity.ts';
import type { WhatIfFacts } from '../../model/snapshot/cluster-facts.ts';
import type { Node } from '../../model/snapshot.ts';
import { counted } from '../../model/values/counted.ts';
import { plain, someOf } from '../../model/values/prose.ts';
import type { Solved } from '../solve-request.ts';
import type { Report, ReportWarning } from './format.ts';
import { monthlyAmount, roughly } from './wording.ts';

type Room = NonNullable<Report['room']>;
type Size = WhatIfFacts['workloads'][number]['before'];

/** Adds what the plan cannot know: refused pods, the scheduler's order and traffic, and the cost of each workload. */
export function withManifests(room: Room, { request: { snapshot }, plan }: Solved): Room {
  const { whatIf } = snapshot.alternatives ?? {};
  if (!whatIf) return room;
  const opened = new Set(plan.opened?.map(({ node }) => poolNameOf(node)));
  const bought = (plan.options.openable ?? []).filter(({ name }) => opened.has(name));
  const costOf = (size: Size): string | undefined =>
    monthlyCost(size, snapshot.nodes) ?? monthlyCost(size, bought);
  const workloads = whatIf.workloads.map((one) => {
    const [before, after] = [costOf(one.before), costOf(one.after)];
    return { ...one, monthlyCost: { ...(before && { before }), ...(after && { after }) } };
  });
  const refused = refusedPods({ workloads });
  const podsLeft = Math.max(room.podsLeft, refused);
  const verdict = refused > 0 ? 'does-not-fit' : room.verdict;
  const rise = plan.bill.traffic ? laterTrafficRise(snapshot, plan, startedIn(plan)) : 0n;
  const scheduledTraffic = monthlyAmount(rise);
  const monthlyChange = formatMoney(signedMoney(room.monthlyChange) + signedMoney(scheduledTraffic));
  return {
    ...{ ...room, verdict, podsLeft, pods: Math.max(0, room.pods + room.podsLeft - podsLeft), workloads },
    ...(Number(scheduledTraffic) > 0 && { scheduledTraffic, monthlyChange }),
    ...(verdict === 'fits' && whatIf.dependsOnOrder && { dependsOnOrder: true }),
    ...(whatIf.uncounted.length > 0 && { uncounted: whatIf.uncounted }),
  };
}

/** Nothing steers grown replicas to the plan's places, so their traffic may cost more than the plan's bill has. */
export function trafficAtRisk({ request: { snapshot }, plan }: Solved): Pick<Room, 'trafficAtRisk'> {
  if (!snapshot.facts?.growth || snapshot.alternatives?.whatIf || !plan.bill.traffic) return {};
  const rise = laterTrafficRise(snapshot, plan, startedIn(plan));
  return rise > 0n ? { trafficAtRisk: monthlyAmount(rise) } : {};
}

function startedIn({ room }: Plan): Set<string> {
  return new Set(room?.places.flatMap(({ workload, surge }) => (surge ? [] : workload)));
}

/** Nothing steers the pods of added manifests to the plan's places, so what a rollout could undo is never there. */
export function asScheduled(warnings: ReportWarning[], room: Room | undefined, plan: Plan): ReportWarning[] {
  if (!room?.workloads) return warnings;
  const started = startedIn(plan);
  const reworded = warnings.flatMap((warning) => {
    const { code, workloads = [], message } = warning;
    if (!workloads.every((key) => started.has(key))) return warning;
    if (code === 'one-location' && !plan.holds) return [];
    return code === 'rollout-undoes'
      ? { ...warning, message: message.replace(ROLLOUT_OF, "The scheduler's placement of") }
      : warning;
  });
  if (!room.scheduledTraffic) return reworded;
  const message = `The scheduler will spread the new pods over zones, unlike the places and calls shown here. The bill includes about ${roughly(room.scheduledTraffic)} ${plan.cost.currency} a month for that traffic.`;
  return [...reworded, { code: 'scheduled-traffic', subject: 'traffic', message }];
}

export function refusedPods(room: Pick<Room, 'workloads'> | undefined): number {
  return (room?.workloads ?? []).reduce((sum, { refused }) => sum + refused, 0);
}

function monthlyCost(
  { pods, requests }: Size,
  nodes: readonly Pick<Node, 'allocatable' | 'pricePerHour'>[],
): string | undefined {
  if (pods === 0) return '0';
  const amounts = Object.entries(requests).map(([name, amount]) => ({
    name,
    units: resourceUnits(name, amount),
  }));
  const costs = nodes.flatMap(({ allocatable, pricePerHour }) => {
    const parts = amounts
      .filter(({ name, units }) => units > 0n && name !== 'pods')
      .map(({ name, units }) => [
        units,
        resourceUnits(name, Object.hasOwn(allocatable, name) ? allocatable[name] : 0),
      ]);
    if (pricePerHour === undefined || parts.some(([units, all]) => units > all)) return [];
    return parts.reduce(
      (most, [units, all]) => maxBigint(most, (BigInt(pods) * money(pricePerHour) * units) / all),
      0n,
    );
  });
  return costs.length > 0 ? monthlyAmount(costs.reduce((a, b) => minBigint(a, b))) : undefined;
}

/** @param means the moves and new nodes of the plan */
export function whatIfHeadline(room: Room, means: string): string {
  const { verdict, pods, podsLeft, dependsOnOrder, uncounted = [] } = room;
  const refused = refusedPods(room);
  const all = counted(pods + podsLeft, 'pods');
  const isDearer = Number(room.monthlyChange) > 0;
  const text = {
    fits: `It fits as it is${dependsOnOrder ? ", but that depends on the scheduler's order" : ''}: ${isDearer ? means : 'the bill does not change'}`,
    'after-moves': `It fits after ${means}${isDearer ? '' : ': the bill does not change'}`,
    'with-nodes': `It fits with ${means}`,
    'does-not-fit': `It does not fit: ${refused > 0 ? `the cluster would refuse ${refused}` : `no room for ${podsLeft}`} of ${all}`,
  }[verdict];
  const names = uncounted.map(plain);
  return names.length > 0 ? `${text}; not counted: ${someOf(names, 120)}` : text;
}
