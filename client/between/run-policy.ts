import { spawnSync } from 'node:child_process';
import { UsageError } from '../terminal/flags.ts';
import { parseDuration } from './duration.ts';
import { parseWindow } from './window.ts';

const TAKERS = ['none', 'cluster-autoscaler', 'karpenter'] as const;

/** What a run keeps to between its slots and at its end. Its journal has them, for whoever goes on with it. */
export interface Terms {
  /** Milliseconds for which what a slot has moved must stay Ready before the next one begins. */
  readonly soak?: number;
  /** When slots may begin; at any time without. As `parseWindow` takes them. */
  readonly windows?: readonly string[];
  /** A command that exits with 0 while all is well. */
  readonly health?: string;
  readonly healthQuery?: { readonly prometheus: string; readonly query: string };
  /** Who takes emptied nodes away once the run ends; `none`, as without: they are named. */
  readonly emptied?: (typeof TAKERS)[number] | { readonly command: string };
  /** Whether the run waits for `kubectl restow commit` before it ends. */
  readonly commit?: boolean;
}

export const TERMS_FLAGS = {
  soak: { type: 'string' },
  window: { type: 'string', multiple: true },
  health: { type: 'string' },
  'health-query': { type: 'string' },
  prometheus: { type: 'string' },
  emptied: { type: 'string' },
  commit: { type: 'boolean' },
} as const;

export const TERMS_HELP = `  --soak DURATION      such as 10m: what a slot has moved must stay Ready for so long, without a restart, before the next begins
  --window WINDOW      slots begin only then, as "Mon-Fri 22:00-05:00 Europe/Berlin"; more than one may be given. Until then it waits
  --health COMMAND     asked before the first slot and after each: goes on when it exits with 0
  --health-query PROMQL --prometheus URL  the same with a query: all that it returns must be other than 0, as of \`… < bool 0.01\`
  --emptied WHO        who takes emptied nodes away, after all slots: none (default), cluster-autoscaler, karpenter, or a command, which
                       gets the node as RESTOW_NODE and RESTOW_PROVIDER_ID
  --commit             before that, and before the run ends, wait for \`kubectl restow commit\`; until then \`rollback\` undoes all`;

export interface TermsValues {
  readonly soak?: string | undefined;
  readonly window?: readonly string[] | undefined;
  readonly health?: string | undefined;
  readonly 'health-query'?: string | undefined;
  readonly prometheus?: string | undefined;
  readonly emptied?: string | undefined;
  readonly commit?: boolean | undefined;
}

/**
 * @param before what holds where nothing else is said
 * @throws UsageError that names all that is wrong
 */
export function termsOf(values: TermsValues, before: Terms = {}): Terms {
  const { health, prometheus, 'health-query': query, emptied } = values;
  const errors: string[] = [];
  const soak = values.soak === undefined ? undefined : parseDuration(values.soak);
  if (values.soak !== undefined && soak === undefined)
    errors.push(`--soak is a duration such as 10m or 1h30m, not ${values.soak}`);
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const windows = values.window?.map((text) => parseWindow(text, zone)) ?? [];
  for (const window of windows) if (typeof window === 'string') errors.push(`--window: ${window}`);
  errors.push(...faultsOfQuery(query, prometheus));
  if (!isTaker(emptied ?? 'none'))
    errors.push(`--emptied is ${TAKERS.join(', ')} or a command, and there is no command ${emptied}`);
  if (errors.length > 0) throw new UsageError(errors.join('\n'));
  const given: Partial<Terms> = {
    ...(soak !== undefined && { soak }),
    ...(windows.length > 0 && { windows: windows.map((window) => (window as { text: string }).text) }),
    ...(health !== undefined && { health }),
    ...(query !== undefined && prometheus !== undefined && { healthQuery: { prometheus, query } }),
    ...(emptied !== undefined && {
      emptied: TAKERS.find((taker) => taker === emptied) ?? { command: emptied },
    }),
    ...(values.commit && { commit: true }),
  };
  return { ...before, ...given };
}

function faultsOfQuery(query: string | undefined, prometheus: string | undefined): string[] {
  const errors: string[] = [];
  if ((query === undefined) !== (prometheus === undefined))
    errors.push('--health-query and --prometheus are given together');
  if (prometheus !== undefined && !URL.canParse(prometheus))
    errors.push(`--prometheus is an address such as http://localhost:9090, not ${prometheus}`);
  if (query !== undefined && filters(query))
    errors.push(
      '--health-query: a comparison without `bool` leaves out what does not hold, and nothing tells it from missing data: write `< bool`',
    );
  return errors;
}

/** Whether a single word is a name or a command: it would be run after all moves, which is late to hear of a slip. */
function isTaker(text: string): boolean {
  if (TAKERS.some((taker) => taker === text) || !/^[\w-]+$/.test(text)) return true;
  return spawnSync('sh', ['-c', `command -v ${text}`]).status === 0;
}

/** Commands that whoever goes on with a run would run, too. */
export function commandsOf({ health, emptied }: Terms): string[] {
  return [
    ...(health === undefined ? [] : [health]),
    ...(typeof emptied === 'object' ? [emptied.command] : []),
  ];
}

/** Whether the query compares outside of all brackets and only keeps what holds. */
function filters(query: string): boolean {
  let outside = query.replaceAll(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/g, '');
  for (let before = ''; before !== outside; ) {
    before = outside;
    outside = outside.replaceAll(/\([^()]*\)|\{[^{}]*\}|\[[^[\]]*\]/g, ' ');
  }
  return /(?:[=!]=|[<>]=?)(?!\s*bool\b)(?![=~])/.test(outside);
}
