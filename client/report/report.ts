import type { Immovable } from '../../src/kubernetes/pins/immovable.ts';
import { money } from '../../src/model/decimal.ts';
import type { Plan } from '../../src/model/plan.ts';
import { resourceUnits } from '../../src/model/quantity.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { counted } from '../../src/model/values/counted.ts';
import type { Explanation } from '../../src/reasons/explanation.ts';
import { type Blockers, heldNodes, rankPins } from '../planning/pins.ts';
import { details } from '../terminal/plan-table.ts';
import { type Machine, type ReportNode, reportNodes } from './nodes.ts';
import { ESTIMATE, effectOfLifting, monthly, pinnedShare, sentence, status } from './wording.ts';

export interface ReportSource {
  snapshot: Snapshot;
  warnings?: readonly { code: string; message: string }[];
  immovable?: Immovable[];
  machines?: ReadonlyMap<string, Machine>;
}

export type Reasons = Pick<Explanation, 'nodes' | 'relaxations'>;

/** Everything that the page and the reports show, as plain JSON. */
export interface Report {
  plan: Plan;
  nodes: ReportNode[];
  /** A percentage is claimed only when every node has a price. */
  isPriced: boolean;
  /** Sentences without any text from the input. Caveats limit how far the saving can be trusted. */
  facts: string[];
  caveats: string[];
  pinSummary: string;
  pins: { cause: string; nodes: string[]; remedy: string; effect: string }[];
  findings: { title: string; messages: string[] }[];
  calls: { from: string; to: string; bytesPerSecond: number | undefined; limit: number | undefined }[];
  reasons: Reasons | undefined;
}

export function buildReport(
  { snapshot, warnings = [], immovable = [], machines }: ReportSource,
  plan: Plan,
  { blockers, explanation }: { blockers?: Blockers; explanation?: Reasons | undefined } = {},
): Report {
  const unpriced = snapshot.nodes.filter(({ pricePerHour }) => pricePerHour === undefined).length;
  const isPartial = [...warnings, ...(snapshot.warnings ?? [])].some(({ code }) => code === 'partial-dump');
  const { price, largest } = rankPins({ snapshot, immovable }, plan);
  const held = heldNodes({ snapshot, immovable }, plan);
  const combined = blockers?.combined;
  const key = (name: string): string => (name.includes('/') ? name : `default/${name}`);
  return {
    plan,
    nodes: reportNodes(snapshot, plan, machines),
    isPriced: unpriced === 0,
    facts: factsOf(plan, unpriced > 0),
    caveats: caveatsOf(plan, unpriced, isPartial),
    pinSummary:
      sentence(pinnedShare(price, plan)) +
      (combined ? ` Together, ${combined.remedy} saves ${monthly(combined.saving, plan)} more.` : ''),
    pins: largest.map((pin) => {
      const tried = blockers?.largest.find(({ cause }) => cause === pin.cause) ?? pin;
      return {
        cause: pin.cause,
        nodes: [...(held.get(pin.cause) ?? [])],
        remedy: tried.remedy,
        effect: effectOfLifting(tried, plan),
      };
    }),
    findings: findingsOf(plan, warnings),
    calls: (snapshot.calls ?? []).map(({ from, to, stress, maxLatencyMicroseconds }) => ({
      from: key(from),
      to: key(to),
      bytesPerSecond: stress === undefined ? undefined : Number(resourceUnits('memory', stress)),
      limit: maxLatencyMicroseconds,
    })),
    reasons: explanation && { nodes: explanation.nodes, relaxations: explanation.relaxations },
  };
}

function factsOf(plan: Plan, lacksPrices: boolean): string[] {
  const idle = plan.returnable.reduce((sum, { pricePerHour = '0' }) => sum + money(pricePerHour), 0n);
  return [
    status(plan, lacksPrices),
    plan.stoppedBy === 'stopped' && 'the search was stopped; this is its best plan',
    idle > 0n &&
      `removing ${counted(plan.returnable.length, 'already empty nodes')} saves ${monthly(idle, plan)} more`,
    ...details(plan).map((line) => line.replace(/ +/, ': ')),
  ].flatMap((text) => (text ? sentence(text) : []));
}

function caveatsOf(
  { violations = [], unmet = [], unreached = [], assumptions }: Plan,
  unpriced: number,
  isPartial: boolean,
): string[] {
  const missed = unmet.length + unreached.length;
  return [
    violations.length > 0 && `This plan breaks ${counted(violations.length, 'rules')}. Do not apply it.`,
    missed > 0 && `This plan leaves ${counted(missed, 'demands')} unmet.`,
    isPartial && 'The dump looks partial, so do not remove nodes yet. Plan from a full dump or the cluster.',
    assumptions?.estimatedPrices && `Prices are ${ESTIMATE}. Add a price file for real figures.`,
    unpriced > 0 &&
      `No price for ${counted(unpriced, 'nodes')}. Such nodes count as free, so the plan may fill them.`,
    assumptions?.unpin?.length && `Pods may move despite these pins: ${assumptions.unpin.join(', ')}.`,
  ].filter((text) => typeof text === 'string');
}

function findingsOf(plan: Plan, warnings: readonly { message: string }[]): Report['findings'] {
  return Object.entries({
    'Rules this plan breaks': plan.violations ?? [],
    'Unmet demands': [...(plan.unmet ?? []), ...(plan.unreached ?? [])],
    Warnings: [...warnings, ...plan.warnings.filter(({ code }) => code !== 'estimated-prices')],
    'Rules already broken': plan.inherited,
    'Pending pods that would fit': (plan.wouldFit ?? []).map(({ workload, node }) => ({
      message: `${workload} on ${node}`,
    })),
  })
    .map(([title, entries]) => ({ title, messages: [...new Set(entries.map(({ message }) => message))] }))
    .filter(({ messages }) => messages.length > 0);
}
