/** A report as the terminal shows it. */

import { isItemized } from '../../src/model/bill/statement.ts';
import type { Plan } from '../../src/model/plan.ts';
import { counted } from '../../src/model/values/counted.ts';
import { TIGHT_PACKING } from '../../src/planning/report/advice.ts';
import type { Blocker, GroupChange, Report, Step } from '../../src/planning/report/format.ts';
import { moreMovesText } from '../../src/planning/report/move-price.ts';
import { reserveCostText, resilienceText } from '../../src/planning/report/resilience.ts';
import { gpuText, roomOfferText } from '../../src/planning/report/room.ts';
import { addedBy, fruitlessText } from '../../src/planning/report/steps.ts';
import {
  change,
  details,
  disruption,
  groupChangeText,
  groupTitle,
  hasEstimatedTraffic,
  isLikelyMistake,
  pendingLines,
  percent,
  remedyText,
  requestChangeText,
  roughly,
  someOf,
  statedResources,
  status,
  utilizationColumns,
} from '../../src/planning/report/wording.ts';
import { isProtectionWarning, ofMoved } from '../../src/planning/unprotected.ts';
import { condensed, labelled } from './layout.ts';
import { costLine, planDetails, savingCurve } from './plan-table.ts';
import { textTable } from './text-table.ts';

const MOVES_SHOWN = 8;
const GROUP_CHANGES_SHOWN = 3;
const CHANGES_SHOWN = 3;
const PENDING_SHOWN = 5;
const BLOCKERS_SHOWN = 3;

type Line = readonly [label: string, text: string | false];

function render(lines: readonly Line[], width: number): string {
  return lines.flatMap(([label, text]) => (text ? `${labelled(label, text, width)}\n` : [])).join('');
}

function asText(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

/** The headline, the cluster and the plan. @param isWide list every node group, node, move and warning */
export function planSummary(report: Report, width: number, isWide: boolean): string {
  const { headline, plan, nodes, nodesToRemove, cluster } = report;
  const { before } = cluster;
  const list = (names: readonly string[]): string =>
    names.length === 0
      ? ''
      : `${counted(names.length, 'nodes')}: ${someOf(names, isWide ? Number.POSITIVE_INFINITY : width - 32)}`;
  const unpriced = nodes.filter(({ pricePerHour }) => pricePerHour === undefined).map(({ name }) => name);
  const controlPlane = nodes.filter(({ isControlPlane }) => isControlPlane).length;
  const requested = statedResources(report)
    .map(({ name, field }) => `${name} ${change(cluster, (side) => side[field])} %`)
    .join(', ');
  const unprotected = report.warnings.filter(isProtectionWarning);
  const waiting = pendingLines(plan, isWide ? Number.POSITIVE_INFINITY : 40);
  const hidden = isWide ? 0 : waiting.length - PENDING_SHOWN;
  const pending = hidden > 0 ? [...waiting.slice(0, PENDING_SHOWN), `${hidden} more with -o wide`] : waiting;
  const head = render(
    [
      [
        'Cluster',
        `${counted(before.nodes, 'nodes')}${controlPlane > 0 ? ` (${controlPlane} control plane)` : ''}, ${counted(before.pods, 'pods')}${requested && `; requested: ${requested}`}`,
      ],
      [
        isItemized(plan.bill) ? 'Bill' : 'Cost',
        costLine(plan, unpriced.length, before.nodes) + idleText(plan),
      ],
      ['Remove', !plan.options.makeRoom && (list(nodesToRemove) || 'no nodes')],
      ['Add', list((plan.opened ?? []).map(({ node }) => node))],
      ['Groups', groupChangesText(report.groupChanges, isWide)],
      [
        'Moves',
        plan.slots.length > 0 &&
          `${disruption(plan)}${isWide || fewMoves(plan, width) ? '' : '; -o wide lists them'}`,
      ],
      ['GPUs', gpuText(cluster)],
      ...pending.map((text, i): Line => [i === 0 ? 'Pending' : '', text]),
      ...(isWide ? unprotected.map(({ message }) => message) : condensed(unprotected)).map(
        (text): Line => ['Caution', text],
      ),
      [
        'Room',
        !plan.options.makeRoom && resilienceText(report.resilience, isWide ? Number.POSITIVE_INFINITY : 24),
      ],
      ['Caution', report.caveats.includes(TIGHT_PACKING) && TIGHT_PACKING],
      ['Status', status(plan)],
      ...details(plan),
      [
        'No price',
        unpriced.length > 0 &&
          `${list(unpriced)}. They count as free, so the plan may fill them. Add them to --prices; \`restow prices\` lists the rows.`,
      ],
    ],
    width,
  );
  const rest = isWide
    ? [groupTable(report), planDetails(plan)]
    : [fewMoves(plan, width), asText(savingCurve(plan))];
  return [`${labelled('', headline, width, 0)}\n`, head, ...rest].filter(Boolean).join('\n');
}

function groupChangesText(changes: readonly GroupChange[] = [], isWide = false): string {
  const shown = isWide ? changes : changes.slice(0, GROUP_CHANGES_SHOWN);
  const rest = changes.length - shown.length;
  return [...shown.map(groupChangeText), ...(rest > 0 ? [`${rest} more with -o wide`] : [])].join('; ');
}

function groupTable({ cluster, currency, nodes }: Report): string {
  const columns = utilizationColumns(currency, statedResources({ nodes }), cluster);
  const rows = cluster.groups.map((group) => [
    groupTitle(group),
    ...Object.values(columns).map((cell) => cell(group)),
  ]);
  return asText(textTable([['Group', ...Object.keys(columns)], ...rows]));
}

/** The moves, if they are few and fit the width. */
function fewMoves({ slots }: Plan, width: number): string {
  const rows = slots.flatMap(({ moves }, i) =>
    moves.map(({ workload, from, to }) => [`${i + 1}`, workload, from, to]),
  );
  if (rows.length === 0 || rows.length > MOVES_SHOWN) return '';
  const lines = textTable([['Slot', 'Workload', 'From', 'To'], ...rows]);
  return lines.every((line) => line.length <= width) ? asText(lines) : '';
}

/** The further steps, and what keeps the other nodes. */
export function adviceSummary(report: Report, width: number, isWide: boolean): string {
  const { blockers, currency } = report;
  const shown = isWide ? blockers : blockers.slice(0, BLOCKERS_SHOWN);
  const lines = shown.map(
    (blocker, i): Line => [i === 0 ? 'Blockers' : '', blockerText(blocker, currency, isWide)],
  );
  const reserve: Line = ['Reserve', reserveCostText(report)];
  return [
    stepsTable(report, width, isWide),
    render([['More', moreMovesText(report)], ['Room', roomOfferText(report)], reserve, ...lines], width),
  ]
    .filter(Boolean)
    .join('\n');
}

function stepsTable({ steps, currency }: Report, width: number, isWide: boolean): string {
  const further = steps.slice(1);
  // Most dumps have no data for right-sizing, spot and Arm, so that is no news on the first screen.
  const shown = further.filter(
    ({ id, status, notes }) =>
      status === 'saves' || (status === 'needs-data' && (isWide || id === 'instance-types' || notes)),
  );
  const figures = (step: Step): string[] => {
    const { monthlySaving, monthlyCost, gap } = step;
    if (!monthlySaving || !monthlyCost || !gap) return ['?', '', '', ''];
    return [
      roughly(addedBy(steps, step) ?? monthlySaving),
      roughly(monthlySaving),
      roughly(monthlyCost),
      percent(gap),
    ];
  };
  const [head, , ...rows] = textTable([
    [`What else, in ${currency} a month`, 'Adds', 'In all', 'Cost', 'Gap'],
    ...shown.map((step) => [`+ ${step.title}`, ...figures(step)]),
  ]);
  const indented = (text: string | false | undefined): string[] =>
    text ? [labelled('', text, width, 4)] : [];
  const firstToOpen = shown.findIndex(({ groupChanges }) => groupChanges);
  const lines = shown.flatMap(
    ({ status, risk, requires, flags, groupChanges, changes = [], notes = [] }, i) => [
      rows[i],
      ...indented(status === 'saves' && flags.join(' ')),
      ...indented((isWide || i === firstToOpen) && groupChangesText(groupChanges, isWide)),
      ...(isWide ? changes : changes.slice(0, CHANGES_SHOWN)).flatMap((each) =>
        indented(requestChangeText(each)),
      ),
      ...(isWide || status === 'needs-data' ? notes.flatMap(indented) : []),
      ...indented([status === 'saves' && risk, requires].filter(Boolean).join(' ')),
    ],
  );
  if (lines.length === 0) return '';
  return asText([head, ...lines, ...fruitlessText(steps).map((text) => labelled('', text, width, 0))]);
}

function blockerText(blocker: Blocker, currency: string, isWide: boolean): string {
  const { cause, nodes, workloads, monthlyCost } = blocker;
  const names = someOf(workloads.length > 0 ? workloads : nodes, isWide ? Number.POSITIVE_INFINITY : 40);
  const kept = `${counted(nodes.length, 'nodes')} (${roughly(monthlyCost)} ${currency} a month) kept${workloads.length > 0 ? ' by' : ':'} ${names}`;
  return `${kept} (${cause}). To free ${nodes.length === 1 ? 'it' : 'them'}: ${remedyText(blocker)}`;
}

/** One line for each node that stays. */
export function keptNodes({ nodes }: Report): string {
  const lines = nodes.flatMap(({ name, reason }) => (reason ? `  ${name}: ${reason}` : []));
  return lines.length > 0 ? asText(['Why nodes stay:', ...lines]) : '';
}

/** The plan's own warnings. Warnings about the input go to standard error. */
export function planNotes({ plan }: Report, width: number): string {
  const first = (entries: readonly { message: string }[] = []): string | false =>
    entries.length > 0 &&
    entries[0].message + (entries.length > 1 ? ` (and ${entries.length - 1} more)` : '');
  // These have their own lines.
  const warnings = (plan.slots.length > 0 ? ofMoved(plan.warnings, plan) : plan.warnings).filter(
    ({ code }) =>
      !['no-price', 'estimated-prices', 'all-pinned', 'conversion'].includes(code) &&
      !isLikelyMistake({ code }),
  );
  return render(
    [
      ['Breaks', first(plan.violations)],
      ['Unmet', first([...(plan.unmet ?? []), ...(plan.unreached ?? [])])],
      ['Inherited', first(plan.inherited)],
      [
        'Would fit',
        someOf(
          ((!plan.room && plan.wouldFit) || []).map(({ workload }) => workload),
          width - 25,
        ),
      ],
      [
        'Prices',
        plan.assumptions?.estimatedPrices === true &&
          'are estimates. `restow prices` writes a file for --prices.',
      ],
      [
        'Prices',
        plan.assumptions?.sustainedUse === true &&
          "include Google's sustained-use discount for a full month.",
      ],
      [
        'Traffic',
        hasEstimatedTraffic(plan) && 'prices are estimates. State yours as trafficPrices in --prices.',
      ],
      ...condensed(warnings).map((text): Line => ['Warning', text]),
    ],
    width,
  );
}

/** A plan of an earlier release leaves the empty nodes out of its figures. */
function idleText({ returnable, bill }: Report['plan']): string {
  const price = `the price of ${counted(returnable.length, 'empty nodes')}`;
  return returnable.length > 0 ? `, ${bill?.whole ? 'including' : 'plus'} ${price}` : '';
}
