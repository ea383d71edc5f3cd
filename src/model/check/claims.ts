import { goalOf } from '../options/goals.ts';
import { goalMet } from '../plan/goal-met.ts';
import type { PlanClaim } from '../plan.ts';
import { gapOf, parseAmount } from '../score.ts';
import type { Bill, WholeBill } from '../snapshot/bill.ts';
import type { Violation } from '../violation.ts';
import { asAssumed } from './assumed-traffic.ts';
import type { CheckContext, Recomputed } from './context.ts';
import { type Difference, differences } from './differences.ts';
import { missingFrom } from './missing.ts';

/** Fields that are compared directly. */
const PLAIN = [
  'cost',
  'downtime',
  'calls',
  'communication',
  'placement',
  'returnable',
  'opened',
  'wouldFit',
] as const;

/**
 * Rule claims: every number that a plan states equals the one recomputed from the snapshot, the options and the
 * moves. The subject is a JSON pointer into the plan, and the excess is 1. Fields that do not follow from the
 * moves are not checked: strategy, binding, warnings, a policy's unreached moves, work, the request's digest and
 * the solver version. A bound is only checked to be possible.
 */
export function claims({
  plan,
  options,
  recomputed,
  network,
  holds,
  snapshotDigest,
  room,
}: CheckContext): Violation[] {
  const blocks: Difference[] = [
    ...(plan.options === undefined ? [] : differences(plan.options, options, ['options'])),
    ...PLAIN.flatMap((field) =>
      plan[field] === undefined ? [] : differences(plan[field], recomputed()[field] ?? [], [field]),
    ),
    ...networkDifferences({ plan, network, holds }),
    ...(plan.bill === undefined ? [] : billDifferences(plan.bill, recomputed().bill)),
    ...(plan.reserve === undefined
      ? []
      : differences(plan.reserve.nodes, recomputed().reserve?.nodes ?? [], ['reserve', 'nodes'])),
    ...(plan.room === undefined
      ? []
      : differences(plan.room.nodes, recomputed().heldNodes ?? [], ['room', 'nodes'])),
    ...(plan.inherited === undefined
      ? []
      : listDifferences('inherited', plan.inherited, recomputed().inherited)),
    ...(plan.unmet === undefined ? [] : listDifferences('unmet', plan.unmet, recomputed().unmet ?? [])),
    ...(plan.unreached === undefined || !options.target
      ? []
      : differences(
          plan.unreached.map(({ rule: _, message: __, ...move }) => move),
          missingFrom(options.target, recomputed().placement),
          ['unreached'],
        )),
    ...goalDifferences({ plan, options, recomputed, room }),
    ...(plan.objective === undefined ? [] : objectiveDifferences(plan.objective, recomputed().objective)),
    ...statusDifferences(plan, goalOf(options) === 'network', recomputed),
    ...(plan.snapshotDigest === undefined || snapshotDigest === undefined
      ? []
      : differences(plan.snapshotDigest, snapshotDigest, ['snapshotDigest'])),
  ];
  const violations = blocks.map((difference) => violation(0, difference));
  for (const [index, { moves: _, ...stated }] of plan.slots.entries()) {
    for (const [field, value] of Object.entries(stated)) {
      if (value === undefined) continue;
      const expected = recomputed().slots[index][field as keyof typeof stated];
      const found = differences(value, expected, ['slots', index, field]);
      violations.push(...found.map((difference) => violation(index + 1, difference)));
    }
  }
  return violations;
}

/** A plan that lists no places has none for the pods that need room. */
function goalDifferences({
  plan,
  options,
  recomputed,
  room,
}: Pick<CheckContext, 'plan' | 'options' | 'recomputed' | 'room'>): Difference[] {
  if (plan.goalMet === undefined) return [];
  const { unmet, placement } = recomputed();
  const expected = goalMet({
    options,
    violations: plan.violations,
    unmet,
    unreached: options.target && missingFrom(options.target, placement),
    room: plan.room ?? { unplaced: room?.demand ?? [] },
    facts: room?.snapshot.facts,
  });
  return differences(plan.goalMet, expected, ['goalMet']);
}

function networkDifferences({
  plan,
  network,
  holds,
}: Pick<CheckContext, 'plan' | 'network' | 'holds'>): Difference[] {
  const { crossZonePercent, ...others } = (plan.network && network?.()) ?? {};
  // Up to 0.19, a plan stated that share only if the nodes had zone labels.
  const expected = plan.network?.crossZonePercent ? { ...others, crossZonePercent } : others;
  const found = plan.network ? differences(plan.network, expected, ['network']) : [];
  return [
    // A plan with several regions lists its places. Without that list, it took its regions from its release's rules.
    ...found.filter(({ pointer }) => plan.places || !pointer.startsWith('/network/crossRegionPercent')),
    ...(plan.holds && holds ? holds(plan.holds) : []),
  ];
}

function violation(slot: number, { pointer, message }: Difference): Violation {
  return { rule: 'claims', slot, subject: pointer, excess: '1', message: `${pointer} ${message}` };
}

/** Compares lists of violations, ignoring their messages. */
function listDifferences(
  field: 'inherited' | 'unmet',
  claimed: readonly Violation[],
  expected: readonly Violation[],
): Difference[] {
  const bare = (list: readonly Violation[]) => list.map(({ message: _, ...rest }) => rest);
  return differences(bare(claimed), bare(expected), [field]);
}

type Objective = NonNullable<PlanClaim['objective']>;

function objectiveDifferences(
  { levels, ...terms }: Objective,
  expected: Recomputed['objective'],
): Difference[] {
  const { levels: expectedLevels, ...expectedTerms } = expected;
  const values = levels.map(({ name, value }) => ({ name, value }));
  return [
    ...differences(terms, expectedTerms, ['objective']),
    ...differences(values, expectedLevels, ['objective', 'levels']),
    ...expectedLevels.slice(0, levels.length).flatMap(({ value }, index) => {
      const { withinMargin } = levels[index];
      const pointer = `/objective/levels/${index}`;
      return [
        ...boundDifferences(levels[index], value, pointer),
        ...(withinMargin ? boundDifferences(withinMargin, value, `${pointer}/withinMargin`) : []),
      ];
    }),
  ];
}

/** A bound lies between 0 and the value, and the gap is the one between the two. */
function boundDifferences(
  { bound, gap }: Pick<Objective['levels'][number], 'bound' | 'gap'>,
  value: string,
  pointer: string,
): Difference[] {
  const [least, most] = [parseAmount(bound), parseAmount(value)];
  if (least === null || most === null || least < 0n || least > most) {
    return [{ pointer: `${pointer}/bound`, message: `must be between 0 and the value, ${value}` }];
  }
  const expected = gapOf(most, least);
  if (parseAmount(gap) === parseAmount(expected)) return [];
  return [{ pointer: `${pointer}/gap`, message: `must be ${expected}: (value − bound) / value, rounded up` }];
}

/**
 * The status `optimal`, a stop by proof, and bounds that equal the values must all hold, or none.
 * @param hasOwnCost set for a policy, whose plan may be unproved although its bill is the least
 */
function statusDifferences(
  { status, stoppedBy, objective }: PlanClaim,
  hasOwnCost: boolean,
  recomputed: () => Recomputed,
): Difference[] {
  const optimal = status === undefined ? undefined : status === 'optimal';
  const byProof = stoppedBy === undefined ? undefined : stoppedBy === 'proof';
  if (hasOwnCost && !optimal && !byProof) return [];
  const proved = objective === undefined ? (optimal ?? byProof) : isProved(objective, recomputed().objective);
  const message = proved
    ? 'does not report optimality, but the bounds prove it'
    : 'reports optimality, but the bounds do not prove it';
  return [
    ...(optimal !== undefined && optimal !== proved ? [{ pointer: '/status', message }] : []),
    ...(byProof !== undefined && byProof !== proved ? [{ pointer: '/stoppedBy', message }] : []),
  ];
}

function isProved({ levels }: Objective, expected: Recomputed['objective']): boolean {
  return expected.levels.every(({ value }, index) => {
    const bound = levels.at(index)?.bound;
    return bound !== undefined && parseAmount(bound) === parseAmount(value);
  });
}

/**
 * A snapshot that has the patches already assumes no traffic, and a plan of 0.17 or earlier states none. Both sides then
 * count from the cluster that the plan assumes.
 */
function billDifferences(claimed: Bill, expected: WholeBill): Difference[] {
  const { whole = expected.whole } = claimed;
  const isAlike = whole.assumedTraffic !== undefined && expected.whole.assumedTraffic !== undefined;
  const [stated, found] = [whole, expected.whole].map((each) => (isAlike ? each : asAssumed(each)));
  return differences({ ...claimed, whole: stated }, { ...expected, whole: found }, ['bill']);
}
