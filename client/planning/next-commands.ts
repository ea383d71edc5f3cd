import { runMessage } from '../../src/planning/report/advice.ts';
import type { Report } from '../../src/planning/report/format.ts';
import { withoutCredentials } from '../cluster/prometheus.ts';
import { pricesFileOf } from '../input/settings-file.ts';
import { labelled, shellCommand } from '../terminal/layout.ts';
import type { PlanValues } from './arguments.ts';

/** The report's next command, completed with the arguments of this run. @param values without the settings file's */
export function nextCommands(
  argv: readonly string[],
  values: PlanValues,
  report: Report,
  width: number,
): string {
  const { next } = report;
  const text = (message: string, ...commands: string[][]): string =>
    `${[labelled('Next:', `${message}:`, width, 6), ...commands.map((words) => shellCommand(words, width))].join('\n')}\n`;
  const words = next.command.split(' ');
  if (next.action === 'plan-cluster' || next.action === 'deploy') return text(next.message, words);
  // URLs may carry passwords.
  const again = ['restow', 'plan', ...argv.map((arg) => arg.replace(/\w+:\/\/.*/s, withoutCredentials))];
  // With --right-size, the patches would hold every possible change instead of the needed ones.
  if (next.action === 'patch')
    return text(next.message, [...again.filter((arg) => arg !== '--right-size'), ...words.slice(2)]);
  if (next.action === 'save-plan' && values.out !== undefined)
    return `${labelled('Next:', `${runMessage('save-plan', report, true)}.`, width, 6)}\n`;
  if (next.action !== 'apply') return text(next.message, [...again, ...words.slice(2)]);
  const source = { ...values, prices: pricesFileOf(values) };
  const shared = (['kubeconfig', 'context', 'config', 'prices', 'network'] as const).flatMap((flag) =>
    source[flag] === undefined ? [] : [`--${flag}`, source[flag]],
  );
  const apply = ['restow', 'apply', values.out ?? 'plan.json', ...shared, ...words.slice(3)];
  return values.out === undefined
    ? text(next.message, [...again, '--out', 'plan.json'], apply)
    : text(runMessage('apply', report, true), apply);
}
