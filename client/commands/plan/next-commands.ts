import { type Goal, serves } from '../../../src/model/options/goals.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { runMessage } from '../../../src/planning/report/next.ts';
import { OPTION_FLAGS } from '../../../src/planning/settings/flags.ts';
import { pricesFileOf, withConfig } from '../../input/settings-file.ts';
import { type Arguments, commandWords, connectionOf } from '../../terminal/command-line.ts';
import { readFlags } from '../../terminal/flags.ts';
import { labelled, shellCommand } from '../../terminal/layout.ts';
import type { PlanValues } from './arguments.ts';
import { readPlanFlags } from './arguments.ts';

const FROM_CLUSTER = { files: [], objects: undefined };
const DEPLOYED = {
  ...FROM_CLUSTER,
  add: undefined,
  'add-namespace': undefined,
  'accept-uncounted': undefined,
};
/** The flags that the next plan must not repeat, by the kind of advice. */
const DROPPED: Partial<Record<Report['next']['action'], Arguments>> = {
  'plan-cluster': FROM_CLUSTER,
  deploy: DEPLOYED,
  // With --right-size, the patches would hold every possible change instead of the needed ones.
  patch: { 'right-size': undefined, 'hold-locations': undefined },
};
/** Unsets the flags that do not serve a goal. */
function flagsBeside(goal: Goal): Arguments {
  const others = Object.entries(OPTION_FLAGS).filter(([, { sets }]) => !serves(goal, sets.split('.')[0]));
  return Object.fromEntries(others.map(([flag]) => [flag, undefined]));
}

/** The report's next command, completed with the arguments of this run. @param values without the settings file's */
export function nextCommands(values: PlanValues, report: Report, width: number): string {
  const { action, message, args: words = [] } = report.next;
  const text = (advice: string, ...commands: string[][]): string =>
    `${[labelled('Next:', advice + (commands.length > 0 ? ':' : '.'), width, 6), ...commands.map((words) => shellCommand(words, width))].join('\n')}\n`;
  const plan = (changes: Arguments): string[] =>
    commandWords(['restow', 'plan'], {
      ...values,
      'detailed-exitcode': undefined,
      ...DROPPED[action],
      ...changes,
    });
  if (words.length === 0) return text(message);
  if (words[0] === 'kubectl')
    return text(
      message,
      commandWords(words, {
        ...connectionOf(values),
        ...(words[1] === 'restow' && { config: values.config }),
      }),
    );
  if (action === 'save-plan' && values.out !== undefined) return text(runMessage('save-plan', report, true));
  if (action !== 'apply') return text(message, plan(changesOf(words.slice(2), values)));
  const { out = 'plan.json', config, network } = values;
  const { open, emptied } = readFlags(words.slice(2), {
    open: { type: 'string' },
    emptied: { type: 'string' },
  }).values;
  const apply = commandWords(['restow', 'apply'], {
    files: [out],
    ...connectionOf(values),
    config,
    // Where the settings file names prices, a catalog does not price the running nodes.
    prices:
      values.prices ?? (pricesFileOf(withConfig(values)) === values.catalog ? values.catalog : undefined),
    network,
    open,
    emptied: values.emptied ?? emptied,
  });
  return values.out === undefined
    ? text(message, plan({ out }), apply)
    : text(runMessage('apply', report, true), apply);
}

/** Advised flags replace the user's, except for the files that the user has named. */
function changesOf(words: readonly string[], own: PlanValues): Arguments {
  const { files: _, ...advised } = readPlanFlags(words);
  return {
    ...(advised['make-room'] && flagsBeside('makeRoom')),
    ...advised,
    // The flag replaces the list of the settings file, so it repeats that.
    ...(advised.unpin && { unpin: [...(withConfig(own).unpin ?? []), ...advised.unpin] }),
    catalog: own.catalog ?? advised.catalog,
    out: own.out ?? advised.out,
  };
}
