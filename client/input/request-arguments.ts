/** The flags of planning options. Each value is read by the schema of its option. */

import type { JsonRecord } from '../../src/input/record.ts';
import { startFrom } from '../../src/model/options/from.ts';
import type { Plan } from '../../src/model/plan.ts';
import { nameList } from '../../src/model/values/name-list.ts';
import { OPTION_FLAGS, type OptionFlag, optionsFromFlags } from '../../src/planning/settings/flags.ts';
import { UnexpectedText } from '../../src/planning/settings/text.ts';
import { Failure } from '../terminal/failure.ts';
import { type FlagValues, UsageError, valueFlag } from '../terminal/flags.ts';
import type { InvalidRequest } from '../terminal/input-errors.ts';
import { planFrom } from './plan-file.ts';

/** Options as in a request body; what is not given is left out, and values are checked with the snapshot. @throws UsageError */
export function optionsOf(values: FlagValues<typeof OPTION_FLAGS>): Record<string, unknown> {
  const earlier = values.from === undefined ? undefined : earlierPlanIn(values.from);
  const given: JsonRecord = { ...values, ...(earlier && { from: undefined }) };
  const options = optionsFromFlags(given, ({ flag, ...fault }) => {
    if ('conflict' in fault)
      throw new UsageError(
        `--${flag} conflicts with --${fault.conflict}${given[fault.conflict] === 'none' ? ' none' : ''}`,
      );
    const { message } = fault.error;
    throw new UsageError(
      fault.error instanceof UnexpectedText
        ? `--${flag} ${message}, not ${given[flag]}`
        : `--${flag}: ${message}`,
    );
  });
  return { ...options, ...(earlier && { from: startFrom(earlier) }) };
}

/** The plan in the file that `--from` names. Undefined if the flag holds JSON itself. @throws UsageError or Failure */
export function earlierPlanIn(file: string): Plan | undefined {
  if (file === '-') throw new UsageError('--from needs a file, not standard input');
  return /^\s*\{/.test(file) ? undefined : planFrom(file);
}

export const REASONS_FLAGS = {
  empty: valueFlag('A,B', 'explain what prevents emptying these nodes together'),
  'explain-limit': valueFlag('N', 'maximum work units for the explanation'),
} as const;

/** The `reasons` field of an explanation request. @throws UsageError */
export function reasonsOf(values: {
  readonly empty?: string | undefined;
  readonly 'explain-limit'?: string | undefined;
}): Record<string, unknown> {
  const workLimit = wholeNumber('--explain-limit', values['explain-limit']);
  return {
    ...(values.empty !== undefined && { empty: nameList(values.empty) }),
    ...(workLimit !== undefined && { workLimit }),
  };
}

/** The failure with the given flags in place of the pointers to what they set. An option from a file keeps its pointer. */
export function withFlagNames({ worded, exitCode }: InvalidRequest, values: object): Failure {
  const given = [
    ...Object.entries<OptionFlag>(OPTION_FLAGS).map(([name, { sets }]) => [
      name,
      `/options/${sets.replace('.', '/')}`,
    ]),
    ['empty', '/reasons/empty'],
    ['explain-limit', '/reasons/workLimit'],
  ].filter(([name]) => name in values);
  const message = worded((pointer) => {
    // The flag of a field follows that of its whole option.
    const [name, root] = given.findLast(([, each]) => `${pointer}/`.startsWith(`${each}/`)) ?? [];
    if (root === undefined) return pointer;
    const part = pointer.slice(root.length + 1);
    // The message quotes a list's item, so its index adds nothing.
    return /^(nodes\/)?\d*$/.test(part) || part === name ? `--${name}` : `--${name} (${part})`;
  });
  return new Failure(message, exitCode);
}

export function wholeNumber(option: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (!/^\d{1,15}$/.test(text)) throw new UsageError(`${option} must be a non-negative integer, not ${text}`);
  return Number(text);
}
