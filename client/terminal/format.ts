import { yamlText } from '../../src/input/yaml.ts';
import { flagHelp, UsageError, valueFlag } from './flags.ts';

export const OUTPUT_FLAGS = {
  output: { ...valueFlag('FORMAT', 'table (default), wide, json or yaml'), short: 'o' },
} as const;
export const OUTPUT_HELP = flagHelp(OUTPUT_FLAGS);

/** Formats a result. `table` renders the human-readable form. */
export type Format = (answer: object, table: () => string) => string;

const FORMATS: ReadonlyMap<string, Format> = new Map<string, Format>([
  ['table', (_, table) => table()],
  ['wide', (_, table) => table()],
  ['json', (answer) => `${JSON.stringify(answer, null, 2)}\n`],
  ['yaml', yamlText],
]);

export const FORMAT_NAMES = [...FORMATS.keys()];

/** Call it before the work, so that an invalid format fails early. @throws UsageError */
export function formatOf({ output = 'table' }: { readonly output?: string | undefined }): Format {
  const format = FORMATS.get(output);
  if (format === undefined)
    throw new UsageError(
      `--output must be json, yaml or table, not ${output} (wide is the full table; plan also has report, html, markdown and patches)`,
    );
  return format;
}
