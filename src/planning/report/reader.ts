/** A report's texts name settings by their flags. This gives them the names that the page and the agent have. */
import type { Next, Report } from './format.ts';

export type Reader = NonNullable<Report['reader']>;

/** By flag: its control on the page, and its key in the agent's config. `$` is the flag's value. */
const SETTINGS: Readonly<Record<string, Record<Reader, string>>> = {
  '--allow-recreate': { page: '"Allow downtime"', agent: 'policy.allowRecreate: true' },
  '--alpha': { page: '"Goal"', agent: 'planning.alpha' },
  '--alpha $': { page: '"Lowest cost"', agent: 'planning.alpha: $' },
  '--arm': { page: '"Arm nodes"', agent: 'planning.arm: true' },
  '--catalog': { page: '"Cheaper instance types"', agent: 'catalog: true' },
  '--catalog FILE': { page: 'a file with "catalog" in its name', agent: 'prices' },
  '--headroom': { page: 'the option headroom', agent: 'planning.headroom' },
  '--ignore-pending': { page: 'the option keepRoom: false', agent: 'planning.keepRoom: false' },
  '--keep': { page: '"Plan with this node kept"', agent: 'planning.keep' },
  '--make-room': { page: '"Make room"', agent: 'policy.makeRoom: true' },
  '--open': { page: 'restow apply --open', agent: 'karpenter.enabled' },
  '--preference-price': { page: 'preferencePrice', agent: 'planning.preferencePrice' },
  '--preference-price $': { page: 'the option preferencePrice: $', agent: 'planning.preferencePrice: $' },
  '--prometheus URL': { page: 'Prometheus, through the command', agent: 'prometheus' },
  '--reserve none': { page: 'the option reserve: none', agent: 'policy.reserve: none' },
  // Both make room for rollouts by themselves.
  '--reserve rollouts': { page: '', agent: '' },
  '--restarts $': { page: '"Restart replicated workloads"', agent: 'policy.restarts: $' },
  '--restarts evictable': {
    page: '"Also those with scratch data or an operator"',
    agent: 'policy.restarts: evictable',
  },
  '--right-size': { page: '"Lower requests"', agent: 'the patches' },
  '--spot': { page: '"Spot nodes"', agent: 'planning.spot: true' },
  '--types-per-group $': { page: 'the option typesPerGroup: $', agent: 'planning.typesPerGroup: $' },
  '--unpin $': { page: '"Unpin $"', agent: 'planning.unpin: [$]' },
  '--work-limit': { page: '"Search effort"', agent: 'policy.workLimit' },
  '-o patches': { page: '"Requests to lower"', agent: 'restow plan -o patches' },
};

/** The longest first, so that a flag with a value wins over the bare one. */
const KEYS = Object.keys(SETTINGS).sort((a, b) => b.length - a.length);
const valueOf = (key: string): string =>
  /^--(unpin|restarts)/.test(key) ? '[a-z,-]*[a-z]' : '\\d[\\d.]*\\d|\\d';
const PATTERNS = KEYS.map((key) => key.replace('$', () => `(?:${valueOf(key)})`));
const FLAG = `(?:${PATTERNS.join('|')})(?![\\w-])`;
/** Flags in a row, unless they are part of a command. */
const FLAGS = new RegExp(`(?<![\\w-]|restow \\w+ )${FLAG}(?: ${FLAG})*`, 'g');

/** Without a reader, the text is for the command's user, and stays as it is. */
export function inWordsOf(reader: Reader | undefined, text: string): string {
  if (!reader) return text;
  const named = (flag: string): string => {
    const key = KEYS[PATTERNS.findIndex((pattern) => new RegExp(`^${pattern}$`).test(flag))];
    return SETTINGS[key][reader].replace('$', () => flag.split(' ')[1]);
  };
  return text.replace(FLAGS, (flags) =>
    flags
      .split(/ (?=-)/)
      .map(named)
      .filter(Boolean)
      .join(', '),
  );
}

function reworded(report: Report, reader: Reader, next: Partial<Next>): Report {
  const worded = (text: string): string => inWordsOf(reader, text);
  const each = <Entry extends { message: string }>(entries: readonly Entry[]): Entry[] =>
    entries.map((entry) => ({ ...entry, message: worded(entry.message) }));
  return {
    ...report,
    reader,
    headline: worded(report.headline),
    facts: report.facts.map(worded),
    caveats: report.caveats.map(worded),
    warnings: each(report.warnings),
    ...(report.risks && { risks: each(report.risks) }),
    steps: report.steps.map((step) => ({
      ...step,
      ...(step.requires && { requires: worded(step.requires) }),
    })),
    next: each([{ ...report.next, ...next }])[0],
  };
}

/** The flags of the plan that the report suggests in place of its own. */
function suggested({ steps, roomOffer }: Report): string {
  return (steps.slice(1).find(({ status }) => status === 'saves') ?? roomOffer)?.flags.join(' ') ?? '';
}

function afterRequired({ steps: [{ requires }] }: Report, task: string): string {
  return requires ? `${requires} Then ${task}` : task;
}

export function forPage(report: Report): Report {
  const next: Partial<Record<Next['action'], Partial<Next>>> = {
    apply: { message: afterRequired(report, 'download plan.json and apply it') },
    'save-plan': {
      message: afterRequired(report, 'download plan.json and carry it out with your own tools'),
      command: '',
    },
    'plan-step': { message: `plan with ${suggested(report)}`, command: '' },
    explain: { message: 'select a node to see why it stays', command: '' },
    'fix-prices': { command: '' },
    patch: {
      message: 'merge the patches that lower requests, and plan again once they have rolled out',
      command: '',
    },
  };
  return reworded(report, 'page', next[report.next.action] ?? {});
}

export function forAgent(report: Report, mode: 'report' | 'approve' | 'automatic'): Report {
  const task = {
    report: 'set mode to approve or automatic, so that the agent applies its plans',
    approve: "approve the agent's plan on the service",
    automatic: 'the agent applies what its policy allows, and its status says what it waits for',
  }[mode];
  const next: Partial<Record<Next['action'], Partial<Next>>> = {
    apply: { message: afterRequired(report, task), command: '' },
    'plan-step': { message: `in the agent's config, set ${suggested(report)}`, command: '' },
    explain: { message: 'see why each node stays, and the blockers', command: '' },
    'fix-prices': { message: 'fix the prices named in the warnings', command: '' },
  };
  return reworded(report, 'agent', next[report.next.action] ?? {});
}
