import { money } from '../../src/model/decimal.ts';
import type { Plan } from '../../src/model/plan.ts';
import { nodesToRemove } from '../../src/model/scheduling/removable.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { counted } from '../../src/model/values/counted.ts';
import type { Blockers } from '../planning/pins.ts';
import { disruption, ESTIMATE, effectOfLifting, monthly, pinnedShare, status } from '../report/wording.ts';
import { condensed, labelled, someOf } from './layout.ts';
import { costLine, details, planDetails, savingCurve } from './plan-table.ts';
import { textTable } from './text-table.ts';

const MOVES_SHOWN = 8;

/** Options that are in force without any flag, so their API names would mean nothing to the reader. */
const LIMITS: Readonly<Record<string, string>> = {
  allowRecreate: 'no downtime (see --allow-recreate)',
  keepSpread: 'keeping workloads spread (see --pack)',
  exclude: 'nodes or workloads left out by a flag or a warning',
};

type Line = readonly [label: string, text: string | false];

function render(lines: readonly Line[], width: number): string {
  return lines.flatMap(([label, text]) => (text ? `${labelled(label, text, width)}\n` : [])).join('');
}

/** The first screen of a plan. @param isWide list every node, move and warning */
export function planSummary(plan: Plan, snapshot: Snapshot, width: number, isWide: boolean): string {
  const list = (names: readonly string[]): string =>
    names.length === 0
      ? ''
      : `${counted(names.length, 'nodes')}: ${someOf(names, isWide ? Number.POSITIVE_INFINITY : 2 * width - 50)}`;
  const idle = plan.returnable.reduce((sum, { pricePerHour = '0' }) => sum + money(pricePerHour), 0n);
  const unpriced = snapshot.nodes
    .filter(({ pricePerHour }) => pricePerHour === undefined)
    .map(({ name }) => name);
  const controlPlane = snapshot.nodes.filter(({ removableReason }) => removableReason === 'control-plane');
  const head = render(
    [
      ['Cost', costLine(plan, unpriced.length, snapshot.nodes.length)],
      [
        'Saving',
        monthly(plan.cost.saved, plan) +
          (idle > 0n
            ? `, plus ${monthly(idle, plan)} for ${counted(plan.returnable.length, 'already empty nodes')}`
            : ''),
      ],
      ['Remove', list(nodesToRemove(plan)) || 'no nodes'],
      ['Add', list((plan.opened ?? []).map(({ node }) => node))],
      ['Keep', controlPlane.length > 0 && counted(controlPlane.length, 'control plane nodes')],
      ['Moves', disruption(plan)],
      [
        'Status',
        status(
          { ...plan, binding: plan.binding.map((option) => LIMITS[option] ?? option) },
          unpriced.length > 0,
        ),
      ],
      ...details(plan).map((line): Line => [line.slice(0, 10), line.slice(10)]),
      [
        'Prices',
        plan.assumptions?.estimatedPrices === true &&
          `${ESTIMATE}. \`restow prices\` writes a file for --prices.`,
      ],
      [
        'No price',
        unpriced.length > 0 &&
          `${list(unpriced)}. They count as free, so the plan may fill them. Add them to --prices; \`restow prices\` lists the rows.`,
      ],
    ],
    width,
  );
  const rest = isWide
    ? [planDetails(plan)]
    : [
        fewMoves(plan, width),
        savingCurve(plan)
          .map((line) => `${line}\n`)
          .join(''),
        notes(plan, width),
      ];
  return [head, ...rest].filter(Boolean).join('\n');
}

function fewMoves({ slots }: Plan, width: number): string {
  const rows = slots.flatMap(({ moves }, i) =>
    moves.map(({ workload, from, to }) => [`${i + 1}`, workload, from, to]),
  );
  if (rows.length === 0) return '';
  const lines = textTable([['Slot', 'Workload', 'From', 'To'], ...rows.slice(0, MOVES_SHOWN)]);
  const fits = rows.length <= MOVES_SHOWN && lines.every((line) => line.length <= width);
  return fits ? `${lines.join('\n')}\n` : 'Use -o wide to list every move.\n';
}

function notes(plan: Plan, width: number): string {
  const first = (entries: readonly { message: string }[] = []): string | false =>
    entries.length > 0 &&
    entries[0].message + (entries.length > 1 ? ` (and ${entries.length - 1} more)` : '');
  // These have their own lines.
  const warnings = plan.warnings.filter(
    ({ code }) => !['no-price', 'estimated-prices', 'all-pinned'].includes(code),
  );
  return render(
    [
      ['Breaks', first(plan.violations)],
      ['Unmet', first([...(plan.unmet ?? []), ...(plan.unreached ?? [])])],
      ['Inherited', first(plan.inherited)],
      [
        'Would fit',
        someOf(
          (plan.wouldFit ?? []).map(({ workload }) => workload),
          width - 25,
        ),
      ],
      ...condensed(warnings).map((text): Line => ['Warning', text]),
    ],
    width,
  );
}

/** What holds the saving back. */
export function blockersSummary({ price, largest, combined }: Blockers, plan: Plan, width: number): string {
  if (largest.length === 0) return '';
  return render(
    [
      ['Pinned', pinnedShare(price, plan)],
      ...largest.map(
        (one, i): Line => [
          `       ${i + 1}.`,
          `${one.cause} (${counted(one.nodes, 'nodes')}): ${one.remedy}; ${effectOfLifting(one, plan)}`,
        ],
      ),
      [
        'Together',
        combined !== undefined && `${combined.remedy} saves ${monthly(combined.saving, plan)} more`,
      ],
    ],
    width,
  );
}
