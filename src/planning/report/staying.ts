/** Says why a plan keeps as many nodes as it does. It only counts capacity, and runs no search. */

import { goalOf } from '../../model/options/goals.ts';
import type { Plan } from '../../model/plan.ts';
import { outageLevels, type PlaceLevel } from '../../model/snapshot/reserve.ts';
import type { Step } from './format/steps.ts';
import type { Report, ReportNode, Size } from './format.ts';
import { isPartialDump, KEEPERS } from './headline.ts';
import { savingQualifier } from './price-setting.ts';
import { type Advised, adviceNames } from './stated-flags.ts';
import { addedBy } from './step-text.ts';
import { OPTIMIZING } from './steps.ts';
import { roughly } from './wording.ts';

type Staying = NonNullable<Report['staying']>;

/** The room for an outage counts as this much more than the pods request, for the gaps that they leave on each node. */
const WITH_GAPS = 1.15;

const HOLDERS: Partial<Record<string, string>> = { ...KEEPERS, protected: 'protection keeps' };

/** Empty unless the plan minimizes the bill, and two or more workers with pods stay. */
export function stayingField({
  plan,
  nodes,
  cluster,
}: Pick<Report, 'plan' | 'nodes' | 'cluster'>): Pick<Report, 'staying'> {
  const { options, violations } = plan;
  if (goalOf(options) !== 'save' || !OPTIMIZING.includes(options.strategy)) return {};
  const workers = nodes.filter(
    ({ outcome, isControlPlane }) => (outcome === 'kept' || outcome === 'added') && !isControlPlane,
  );
  const load = Math.min(workers.length, loadOf(workers, cluster));
  if (workers.length < 2 || load === 0 || violations?.length || isPartialDump({ plan })) return {};
  const filled = Math.ceil(load);
  const { part, needed } = largestPart(plan, workers, load);
  const reserved = Math.min(workers.length, needed) - filled;
  const reasons = Map.groupBy(
    workers.filter(({ reasonCode = '' }) => reasonCode in HOLDERS),
    ({ reasonCode = '' }) => reasonCode,
  );
  const [[reasonCode, held] = ['', []]] = [...reasons].sort((a, b) => b[1].length - a[1].length);
  const counts = { nodes: workers.length, filled };
  // Pods and room fit on the nodes that must stay anyway.
  if (held.length > filled && held.length >= filled + reserved)
    return { staying: { ...counts, held: { reasonCode, nodes: held.length } } };
  return { staying: { ...counts, ...(part && reserved > 0 && { reserve: { part, nodes: reserved } }) } };
}

/** The nodes that the pods would fill, by the fullest resource. Nodes with GPUs count apart. */
function loadOf(workers: readonly ReportNode[], { otherResources = [] }: Report['cluster']): number {
  const filledOf = (some: readonly ReportNode[]): number => {
    const running = some.flatMap(({ pods }) => pods.filter(({ leaves }) => !leaves).map(({ size }) => size));
    const total = (sizes: readonly Size[], key: keyof Size): number =>
      sizes.reduce((sum, size) => sum + (size[key] ?? 0), 0);
    const capacities = some.map(({ capacity }) => capacity);
    const shares = (['cpu', 'memory', 'gpu'] as const).map(
      (key) => total(running, key) / (total(capacities, key) || Infinity),
    );
    return some.length * Math.max(...shares);
  };
  const classes = [...Map.groupBy(workers, ({ capacity }) => Boolean(capacity.gpu)).values()];
  return Math.max(
    classes.reduce((sum, some) => sum + filledOf(some), 0),
    ...otherResources.map(({ after }) => (workers.length * after) / 100),
  );
}

/** The part of the reserve that needs the most nodes, with those that the pods fill. */
function largestPart(
  { options: { reserve }, places = [] }: Plan,
  workers: readonly ReportNode[],
  load: number,
): { part?: NonNullable<Staying['reserve']>['part']; needed: number } {
  const names = new Set(workers.map(({ name }) => name));
  const used = places.filter(({ nodes }) => nodes.some((name) => names.has(name)));
  const forOutage = (level: PlaceLevel): number => {
    const count = new Set(used.map((place) => place[level])).size;
    return count > 1 ? Math.ceil((Math.ceil(WITH_GAPS * load) * count) / (count - 1)) : 0;
  };
  const parts = [
    ...outageLevels(reserve).map((level) => ({ part: `${level}Loss` as const, needed: forOutage(level) })),
    reserve?.scaleUp && { part: 'scaleUp' as const, needed: Math.ceil(load * (1 + reserve.scaleUp / 100)) },
    reserve?.nodeLoss && { part: 'nodeLoss' as const, needed: Math.ceil(load) + 1 },
    reserve?.rollouts && { part: 'rollouts' as const, needed: Math.ceil(load) + 1 },
  ];
  return parts.flatMap((each) => each || []).sort((a, b) => b.needed - a.needed)[0] ?? { needed: 0 };
}

const ROOM_FOR = {
  cloudLoss: "a cloud's loss",
  regionLoss: "a region's loss",
  zoneLoss: "a zone's loss",
  scaleUp: 'a scale-up',
  nodeLoss: "a node's loss",
  rollouts: 'rollouts',
} as const;

/** A sentence without its full stop. Empty if the report has no such counts. */
export function stayingText({ staying }: Pick<Report, 'staying'>): string {
  if (!staying) return '';
  const { nodes, filled, reserve, held } = staying;
  const start = `Why ${nodes} nodes stay: the pods fill`;
  if (held) return `${start} ${filled}, but ${HOLDERS[held.reasonCode] ?? 'rules keep'} ${held.nodes}`;
  const rest = nodes - filled - (reserve?.nodes ?? 0);
  const clauses = [
    `${start} ${filled === nodes ? 'them' : filled}`,
    reserve && `the room for ${ROOM_FOR[reserve.part]} keeps ${reserve.nodes} more`,
    rest > 0 && `pins, rules or the price of moves keep ${reserve ? 'the other ' : 'another '}${rest}`,
  ].filter(Boolean);
  return clauses.length > 1 ? `${clauses.slice(0, -1).join(', ')}, and ${clauses.at(-1)}` : clauses.join();
}

/** What the default room for a zone's loss withholds, such as `280 USD a month`. Undefined until its step has saved. */
export function zoneRoomPrice({
  steps,
  currency,
}: Pick<Report, 'steps' | 'currency'>): { step: Step; text: string } | undefined {
  const step = steps.find(({ id, status }) => id === 'zone-room' && status === 'saves');
  const amount = step && addedBy(steps, step);
  return step && amount
    ? { step, text: `${savingQualifier(step)}${roughly(amount)} ${currency} a month` }
    : undefined;
}

/** `stayingText`, and the price of the room for a zone's loss where that keeps nodes. */
export function pricedStayingText(report: Pick<Report, 'staying' | 'steps' | 'currency'> & Advised): string {
  const price = report.staying?.reserve?.part === 'zoneLoss' && zoneRoomPrice(report);
  if (!price) return stayingText(report);
  return `${stayingText(report)}. That room costs ${price.text}; ${adviceNames(report, price.step.flags)} plans without it`;
}
