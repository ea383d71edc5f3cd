/** Whether a plan outlasts the next rollouts: its warnings about that, and with `holdLocations` its field `holds`. */
import { MONEY_SCALE } from '../../decimal.ts';
import type { HeldWorkload, PlanHolds } from '../../plan/holds.ts';
import { milliseconds } from '../../plan/network.ts';
import type { Warning } from '../../plan.ts';
import { byName } from '../../replicas/placement.ts';
import { holdIn } from '../../scheduling/holds.ts';
import { parseAmount } from '../../score.ts';
import { counted } from '../../values/counted.ts';
import { firstAndMore, holdAdvice, planWarning, workloadsWarning } from '../../warnings/plan-causes.ts';
import type { CheckContext } from '../context.ts';
import { placedInTheEnd } from '../outcome.ts';
import { spareNodes } from '../reserve-scenarios.ts';
import type { Started } from '../started-calls.ts';
import { Drift } from './drift.ts';
import { type ExposedCosts, type ExposedLimit, exposedCosts, exposedLimits } from './exposure.ts';
import { isHoldable, LocalRoom } from './local-room.ts';

export interface Lasting {
  readonly holds?: PlanHolds;
  readonly warnings: Warning[];
}

interface Exposure {
  readonly limits: readonly ExposedLimit[];
  readonly costs: ExposedCosts;
  /** The workloads that may leave the locations of a compliance rule. */
  readonly compliance: readonly number[];
}

export function lastingOf(context: CheckContext, started?: Started): Lasting {
  const { options, plan } = context;
  const { deployment: indexed, replay } = started ?? context;
  const { nodes, workloads } = indexed;
  const placed = placedInTheEnd(indexed, replay);
  const spare = spareNodes(context.deployment, options, plan);
  const staying = new Set([
    ...spare,
    ...(options.keep?.nodes ?? []),
    ...(plan.room?.nodes ?? []).map(({ node }) => node),
  ]);
  for (const own of placed) for (const { node } of own) staying.add(nodes[node].name);
  // A node that is cordoned or drained today may take pods again later, and an autoscaler may replace a removed one.
  const usable = nodes.flatMap(({ name, isAutoscaled }, n) =>
    staying.has(name) || (options.holdLocations && isAutoscaled) ? n : [],
  );
  const excluded = new Set(options.exclude.workloads);
  const mayHold = (w: number): boolean =>
    placed[w].length > 0 && !excluded.has(workloads[w].key) && isHoldable(context.deployment, w);
  const drift = new Drift(indexed, placed, usable, (w) => options.holdLocations === true && mayHold(w));
  const bill = parseAmount(context.recomputed().bill.after) ?? 0n;
  const exposure = (held: ReadonlyMap<number, HeldWorkload>): Exposure => {
    const isFirm = (w: number): boolean => held.get(w)?.strength === 'required';
    return {
      limits: exposedLimits(drift, (w) => (isFirm(w) ? drift.planned : drift.possible)(w)),
      costs: exposedCosts(drift, (w) => (held.has(w) ? drift.planned : drift.likely)(w), bill),
      compliance: [...workloads.keys()].filter((w) => !isFirm(w) && drift.mayBreakCompliance(w)),
    };
  };
  const free = exposure(new Map());
  if (!options.holdLocations) return { warnings: driftWarnings(drift, free, false) };

  const room = new LocalRoom(indexed, options, replay, spare);
  const held = chooseHolds(drift, room, free, [...workloads.keys()].filter(mayHold));
  const left = exposure(held);
  const keysOf = (some: readonly number[]): string[] => some.map((w) => workloads[w].key);
  const unprotected = left.limits.map((limit) => ({
    workloads: keysOf(limit.workloads),
    loose: keysOf(limit.loose),
  }));
  return {
    holds: { workloads: [...held.values()], unprotected },
    warnings: [...driftWarnings(drift, left, true), ...holdWarnings(drift, room, held)],
  };
}

function chooseHolds(
  drift: Drift,
  room: LocalRoom,
  { limits, costs, compliance }: Exposure,
  holdable: readonly number[],
): Map<number, HeldWorkload> {
  const { workloads, network } = drift.indexed;
  const earlier = (w: number) => holdIn(workloads[w].nodeTerms);
  const loose = new Set(holdable.filter((w) => earlier(w) || drift.possible(w) !== drift.planned(w)));
  const limited = loose.intersection(
    new Set([
      ...limits.flatMap((limit) => limit.loose),
      ...compliance,
      ...holdable.filter((w) => earlier(w) === 'required'),
    ]),
  );
  const needed = loose.intersection(new Set([...limited, ...costs.loose, ...holdable.filter(earlier)]));
  const rolling = [...workloads.keys()].filter(
    (w) => needed.size > 0 && workloads[w].rescheduled && !workloads[w].hasOwnVolumes,
  );
  const trial = (held: ReadonlySet<number>) => {
    const crowded = room.crowdedOut(rolling.map((w) => drift.rolloutOf(w, held.has(w))));
    const roomOf = (w: number): HeldWorkload['room'] =>
      room.of(w) === 'lasting' && crowded.has(w) && room.surges(w) ? 'tight' : room.of(w);
    const firm = new Set(limited.values().filter((w) => ['lasting', 'autoscaled'].includes(roomOf(w))));
    return { held, roomOf, firm };
  };
  // Other workloads are held too if they would otherwise drift in and take the room that limits need.
  const few = trial(needed);
  const all = few.firm.size < limited.size && needed.size < loose.size ? trial(loose) : few;
  const { held, roomOf, firm } = all.firm.size > few.firm.size ? all : few;
  return new Map(
    holdable
      .filter((w) => held.has(w))
      .map((w) => {
        const locations = Array.from(
          drift.planned(w).keys(),
          (location) => network.names?.[location] ?? '',
        ).sort(byName);
        return [
          w,
          {
            workload: workloads[w].key,
            locations,
            strength: firm.has(w) ? 'required' : 'preferred',
            room: roomOf(w),
          },
        ];
      }),
  );
}

function driftWarnings(
  { indexed }: Drift,
  { limits, costs, compliance }: Exposure,
  isHeld: boolean,
): Warning[] {
  const keyOf = (workload: number): string => indexed.workloads[workload].key;
  const loose = [...new Set([...limits.flatMap((limit) => limit.loose), ...costs.loose, ...compliance])]
    .map(keyOf)
    .sort(byName);
  if (loose.length === 0) return [];
  const { traffic, roundTrip } = costs;
  const effects = [
    limits.length > 0 &&
      `break ${isHeld ? `the latency limit of ${firstAndMore(limits.map(({ workloads }) => workloads.map(keyOf).join(' -> ')))}` : counted(limits.length, 'latency limits')}`,
    compliance.length > 0 && 'break a compliance rule',
    traffic &&
      `add about ${Number((traffic / 10 ** MONEY_SCALE).toPrecision(2))} ${indexed.currency} an hour of traffic`,
    roundTrip && limits.length === 0 && `add about ${milliseconds(roundTrip)} to the mean round trip`,
  ];
  const risk = `A rollout of ${firstAndMore(loose)} can ${isHeld ? 'still ' : ''}${effects.filter(Boolean).join(' and ')}.`;
  return isHeld
    ? [
        planWarning(
          'unprotected-limits',
          'holdLocations',
          `${risk} Look for pins, exclusions, restarts and tight room.`,
          loose,
        ),
      ]
    : [workloadsWarning('rollout-undoes', loose, risk + holdAdvice())];
}

function holdWarnings(
  { planned, indexed }: Drift,
  room: LocalRoom,
  held: ReadonlyMap<number, HeldWorkload>,
): Warning[] {
  if (held.size === 0)
    return [
      planWarning(
        'idle-option',
        'holdLocations',
        'holdLocations holds nothing: no limit and no notable traffic depends on a workload that can be held.',
      ),
    ];
  const firm = [...held.values()].flatMap(({ workload, strength }) =>
    strength === 'required' ? workload : [],
  );
  const alone = [...held].flatMap(([w, { workload }]) =>
    [...planned(w).keys()]
      .filter((location) => room.nodesFor(w, location).length === 1 && !room.growing(w).includes(location))
      .map((location) => ({ workload, location: indexed.network.names?.[location] ?? '' })),
  );
  return [
    ...Array.from(
      Map.groupBy(alone, ({ location }) => location),
      ([location, some]) => {
        const names = some.map(({ workload }) => workload);
        return planWarning(
          'held-on-one-node',
          location,
          `${location} has only one node for ${firstAndMore(names)}, so no node there can take over if it fails.`,
          names,
        );
      },
    ),
    ...(firm.length > 0
      ? [
          planWarning(
            'no-failover',
            firm[0],
            `Once held, ${firstAndMore(firm)} can no longer fail over to another location.`,
            firm,
          ),
        ]
      : []),
  ];
}
