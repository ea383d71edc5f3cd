/** Brings a saved plan of any release into today's form. */

import { formatMoney } from '../decimal.ts';
import type { Plan, PlanClaim, SavedPlan, Warning } from '../plan.ts';
import { parseAmount } from '../score.ts';
import type { Bill } from '../snapshot/bill.ts';
import type { PlanFacts } from '../snapshot/facts.ts';
import { outageLevels } from '../snapshot/reserve.ts';
import { carriedFacts, factsField } from '../snapshot/with-facts.ts';
import { factsIn } from './facts.ts';
import { upgradeWarning } from './warnings.ts';

export function upgradePlan(plan: SavedPlan): Plan {
  return withWarnedFacts(withBill(withCurrentRules(plan)));
}

/** Versions up to 0.17 stated these facts only in warnings. */
function withWarnedFacts(plan: Plan): Plan {
  const { warnings } = plan;
  const unpriced = warnings.flatMap(({ code, subject }) => (code === 'no-price' ? subject : []));
  return {
    ...plan,
    warnings: warnings.map(withFlags),
    ...(!plan.unpriced && unpriced.length > 0 && { unpriced }),
    ...(warnings.some(({ code }) => code === 'minimum-saving') && { belowMinimumSaving: true }),
    ...(warnings.some(({ code }) => code === 'slower-calls') && { slowsCalls: true }),
  };
}

/** How versions up to 0.17 named a flag in the message, by the warning's cause. */
const ADVISED = new Map([
  ['rollout-undoes', /\((--hold-locations)\)/],
  ['safeguard', /\((--no-traffic-guess|--spread-level [a-z]+)\)\.$/],
]);

function withFlags(warning: Warning): Warning {
  const [, advised] = ADVISED.get(warning.cause ?? '')?.exec(warning.message) ?? [];
  return advised && !warning.flags ? { ...warning, flags: advised.split(' ') } : warning;
}

/** Reads a plan that a server has stored. */
export function parseStoredPlan(json: string): Plan {
  return upgradePlan(JSON.parse(json));
}

/** As `upgradePlan`, for a plan that is to be checked. It loses the figures that its release counted in another way. */
export function upgradeClaim(claim: PlanClaim): PlanClaim {
  const upgraded = withRulesOfRelease(withCurrentRules(claim));
  // Before 0.3, the levels omitted held nodes. Before 0.5, those of an evacuation included traffic charges.
  const hasOtherLevels =
    isBefore(claim, 3) || (isBefore(claim, 5) && claim.options?.evacuate && claim.objective?.traffic);
  const hasOtherBill = billsTodaysDaemons(claim);
  if (!hasOtherLevels && !hasOtherBill) return upgraded;
  const { objective: _, status: __, stoppedBy: ___, ...rest } = upgraded;
  if (!hasOtherBill) return rest;
  const { bill: _bill, savingCurve: _curve, ...unbilled } = rest;
  return unbilled;
}

/** Up to release 0.18, a plan could turn off topology hints whose traffic had an unknown charge, and pending pods could take its reserve. */
export function withRulesOfRelease(claim: PlanClaim): PlanClaim {
  if (!isUpTo019(claim)) return claim;
  const hasReserve = Boolean(claim.options?.reserve);
  const hasPlaces = hasReserve && claim.room?.places.length;
  const facts = {
    ...claim.facts,
    ...(hasReserve && { exemptsStranded: true }),
    ...(isUpTo018(claim) && { pricedHintsOnly: true, ...(hasPlaces && { reserveWithoutPlaces: true }) }),
  };
  return { ...claim, ...factsField(facts) };
}

const RELEASE_0_17 = '0.17.0+4ac94ce4b559';

/** Version 0.17 billed the calls of a DaemonSet from today's nodes, also from those that the plan removes. */
export function billsTodaysDaemons({ solverVersion, rules, bill }: PlanClaim): boolean {
  return (
    solverVersion === RELEASE_0_17 &&
    Boolean(bill?.traffic && rules?.network?.externals?.some(({ nodes }) => nodes))
  );
}

type Figures = Pick<SavedPlan, 'cost' | 'bill'> & Partial<Pick<SavedPlan, 'returnable'>>;

/** Fills in the bill of a plan, or of its summary. Version 0.1 stated only `cost`, and 0.2 left out the empty nodes. */
export function withBill<Given extends Figures>(plan: Given): Given & Pick<Plan, 'bill'> {
  const { before, after, saved, savedPercent } = plan.cost;
  const bill: Bill = plan.bill ?? { before, after, saved, savedPercent, nodes: { before, after } };
  return { ...plan, bill: { ...bill, whole: bill.whole ?? wholeOf(bill, plan) } };
}

function wholeOf(bill: Bill, { returnable = [] }: Figures): Plan['bill']['whole'] {
  const prices = bill.returnable
    ? [bill.returnable]
    : returnable.flatMap(({ pricePerHour }) => pricePerHour ?? []);
  const plusEmpty = (amount: string): string =>
    formatMoney([amount, ...prices].reduce((sum, each) => sum + (parseAmount(each) ?? 0n), 0n));
  return { before: plusEmpty(bill.before), saved: plusEmpty(bill.saved) };
}

/** Whether a version before 0.`minor` made the plan. */
function isBefore({ solverVersion = '' }: PlanClaim, minor: number): boolean {
  return Number(/^0\.(\d+)\./.exec(solverVersion)?.[1]) < minor;
}

/** Versions 0.7 to 0.15 added a compliance rule with this location, which stopped the repairs of earlier executors. */
const NOWHERE = 'restow.dev/needs-version-0.7';

function withCurrentRules<Given extends PlanClaim>(plan: Given): Given {
  const warnings = plan.warnings?.map(upgradeWarning);
  const stated = plan.facts ?? planFactsIn(plan, warnings);
  const facts = {
    ...stated,
    ...(hasLostRules(plan) && { lacksRules: true }),
    ...(warnings?.some(isOfUnbilledHints) && { unbilledHints: true }),
    ...(hasClosedDrain(plan) && { closedDrain: true }),
  };
  const upgraded = { ...plan, ...(warnings && { warnings }), ...factsField(facts) };
  const { rules, traffic } = plan;
  if (rules?.compliance) {
    const { compliance: all, ...others } = rules;
    const compliance = all.filter(({ locations }) => !locations?.includes(NOWHERE));
    upgraded.rules = { ...others, ...(compliance.length > 0 && { compliance }) };
  }
  // Without its rules, a plan may lack its latencies. A limit would then refuse every move between locations.
  if (facts.lacksRules && traffic?.calls && !traffic.latency)
    upgraded.traffic = {
      ...traffic,
      calls: traffic.calls.map(({ maxLatencyMicroseconds: _, ...call }) => call),
    };
  return upgraded;
}

function planFactsIn(plan: PlanClaim, warnings: readonly Warning[] = []): PlanFacts {
  const isMarked = (mark: string): boolean =>
    warnings.some(({ code, subject }) => code === 'conversion' && subject === mark);
  return {
    ...carriedFacts({ facts: factsIn(warnings) }).facts,
    lacksRules: isMarked('rules'),
    // Version 0.6 kept no room for a lost node within its holds.
    looseHolds: isMarked('holds') || (plan.holds && isBefore(plan, 7)),
  };
}

/** Versions up to 0.16 warned in these words of a change of topology hints, and left it out of the bill. */
function isOfUnbilledHints({ code, message }: Warning): boolean {
  return code.startsWith('hints-') && message.includes('crosses zones than the plan counts');
}

/** Whether release 0.17, the first with a reserve for outages, made the plan with such a reserve. */
export function hasFirstOutages({ solverVersion, options }: PlanClaim): boolean {
  return solverVersion === RELEASE_0_17 && outageLevels(options?.reserve).length > 0;
}

/** Whether release 0.18 or an earlier one made the plan. */
export function isUpTo018(plan: PlanClaim): boolean {
  return isBefore(plan, 19);
}

/** Whether release 0.19 or an earlier one made the plan. */
export function isUpTo019(plan: PlanClaim): boolean {
  return isBefore(plan, 20);
}

/** Release 0.17 did not count the nodes to drain as today's room, and so excused the outages that a drain made fatal. */
function hasClosedDrain(plan: PlanClaim): boolean {
  return hasFirstOutages(plan) && Boolean(plan.options?.drain);
}

/** Servers before 0.6 left out `rules` without a mark. A plan with latency limits always has some. */
function hasLostRules(plan: PlanClaim): boolean {
  const hadRules = isBefore(plan, 6) || Boolean(plan.solverVersion && plan.calls?.limited);
  return !plan.rules && hadRules && plan.slots.length > 0;
}
