/** The steps that save, as rows of the first screen. A row has its whole saving and all its flags, so it can be copied. */

import { counted } from '../../src/model/values/counted.ts';
import type { Effects, Step } from '../../src/planning/report/format/steps.ts';
import type { Report } from '../../src/planning/report/format.ts';
import { savingQualifier } from '../../src/planning/report/price-setting.ts';
import type { ShortReport } from '../../src/planning/report/short-report.ts';
import { replacedText } from '../../src/planning/report/stated-flags.ts';
import { conditionText, markedTitle } from '../../src/planning/report/step-text.ts';
import { roughly } from '../../src/planning/report/wording.ts';
import { shellCommand, wrapped } from './layout.ts';

const GLUE = '\u00a0';

type Steps = Pick<Report, 'steps' | 'currency' | 'isEstimated' | 'plan' | 'statedFlags' | 'monthlyBill'>;

/** A terminal gets each row as soon as its step has ended. */
export class StepsTable {
  readonly #report: Steps;
  readonly #width: number;
  readonly #shown = new Set<Step['id']>();

  /** @param first the report without further steps */
  constructor(first: Steps, width: number) {
    this.#report = first;
    this.#width = width;
  }

  /** The lines to print for a step. One that was added before has none. */
  add(step: Step): string[] {
    if (step.status !== 'saves' || step.id === 'consolidate' || this.#shown.has(step.id)) return [];
    const heading = `With more flags, the whole saving in ${this.#report.currency} a month could be:`;
    const start = this.#shown.size === 0 ? ['', ...wrapped(heading, this.#width)] : [];
    this.#shown.add(step.id);
    return [...start, ...rowOf(this.#report, step, this.#width)];
  }

  /** The rows that are left, and the flags of the steps that were not searched. */
  end({ steps, untried = [] }: ShortReport): string[] {
    const rows = steps.flatMap((step) => this.add(step));
    if (untried.length === 0) return rows;
    // No line ends between a flag and its value.
    const text = `Not priced here: ${untried.map((flags) => flags.join(GLUE)).join(', ')}. See -o${GLUE}wide.`;
    const lines = wrapped(text, this.#width).map((line) => line.replaceAll(GLUE, ' '));
    return [...rows, ...(this.#shown.size === 0 ? [''] : []), ...lines];
  }
}

function rowOf(report: Steps, step: Step, width: number): string[] {
  // No step saves more than today's bill.
  const digits = roughly(report.monthlyBill.before).length;
  const label = `  ${(savingQualifier(step) + roughly(step.monthlySaving ?? '0')).padStart(digits)}  `;
  const isDown = step.options.allowRecreate ?? report.plan.options.allowRecreate;
  const catches = catchesOf(step, report.steps[0].effects, isDown).join(', ');
  const indent = ' '.repeat(label.length);
  const margin = indent.slice(2);
  const replaced = replacedText(report, step.flags).trim();
  return [
    ...wrapped(`${markedTitle(step, report)}${catches && `: ${catches}`}`, width, label),
    ...(step.condition ? wrapped(conditionText(step), width, indent) : []),
    // Flags that need several lines can still be pasted into a shell.
    ...shellCommand(step.flags, width - margin.length)
      .split('\n')
      .map((line) => margin + line),
    ...(replaced ? wrapped(replaced, width, indent) : []),
  ];
}

const CATCHES: Partial<Record<Step['id'], string>> = {
  'one-cloud': 'its outage takes them down',
  'one-region': 'its outage takes them down',
  'one-zone': 'its outage takes them down',
  'local-routing': 'patch the Services',
  'free-traffic': 'its price is unknown',
  'tainted-pool': 'later pods for them stay Pending',
};

/** What a step's plan takes, and what it risks beyond the report's own. */
function catchesOf(
  { id, effects, isLowerBound, options, changes = [] }: Step,
  own: Effects | undefined,
  isDown: boolean,
): string[] {
  if (!effects) return [];
  const { moves, newNodes, restarts, wiped, usesSpot, usesArm } = effects;
  const patched =
    id === 'right-size' && changes.length > 0 ? counted(changes.length, 'workloads') : 'requests';
  return [
    moves !== undefined && counted(moves, 'moves'),
    newNodes > 0 && (isLowerBound ? 'new nodes' : counted(newNodes, 'new nodes')),
    restarts > 0 && (isDown ? `${counted(restarts, 'pods')} briefly down` : counted(restarts, 'restarts')),
    wiped.some((name) => !own?.wiped.includes(name)) && 'emptyDir data lost',
    id in CATCHES && `${CATCHES[id]}`,
    options.crossRegions === true && 'pods leave their databases and buckets behind',
    options.rightSize === true && `patch ${patched}`,
    usesArm && !own?.usesArm && 'needs arm64 images',
    usesSpot && (id === 'spot' || !own?.usesSpot) && 'can be reclaimed',
  ].filter((text) => text !== false);
}
