import { type Estimate, estimate, paired } from '../paper/statistics.ts';
import { excess, type Finding, settled } from './claims.ts';
import { SCHEMES, type Scheme } from './policy.ts';
import type { Run } from './simulate.ts';
import type { Group } from './studies.ts';

/** Markdown of bench/case-study/results.md. Every number is a mean over seeds with half of its 95 % interval, unless it says otherwise. */

/** The names of each study's phases. */
const NAMES = {
  graphs: ['graph 1', 'graph 2', 'graph 3', 'graph 4'],
  delays: ['low', 'high', 'medium'],
} as const;

export function claimsTable(findings: readonly Finding[]): string {
  return table(
    ['claim', 'setting', 'here', 'difference and its 95 % interval', 'fails with'],
    findings.map(({ claim, setting, verdict, difference, fails }, index) => [
      claim === findings[index - 1]?.claim ? '' : claim,
      setting,
      `**${verdict}**`,
      difference ? interval(difference) : 'nothing to compare',
      verdict === 'holds, not for all parameters' ? fails.join(', ') : '',
    ]),
  );
}

export function groupTable(groups: readonly Group[]): string {
  const [{ study }] = groups;
  const more = study === 'graphs' ? 'most pods of a node' : 'ms above target';
  return table(
    [
      'nodes',
      study === 'graphs' ? 'replicas' : 'target',
      'placed by',
      ...NAMES[study],
      'plans',
      'moves',
      more,
    ],
    groups.flatMap((group) =>
      (Object.entries(group.runs) as [Scheme, Run[]][]).map(([scheme, runs]) => [
        String(group.nodes),
        study === 'graphs' ? `× ${group.replicas}` : `${group.target} ms`,
        SCHEMES[scheme],
        ...NAMES[study].map((_, phase) => mean(runs.map((run) => settled(run, phase)))),
        mean(runs.map(({ plans }) => plans)),
        mean(runs.map(({ moves }) => moves)),
        mean(runs.map((run) => (study === 'graphs' ? run.fullest : excess(run, group.target)))),
      ]),
    ),
  );
}

/** One scheme less another, seed by seed, and in how many runs it is slower. */
export function againstTable(groups: readonly Group[], [first, second]: readonly [Scheme, Scheme]): string {
  const { study } = groups[0];
  return table(
    ['nodes', ...NAMES[study]],
    groups.map(({ nodes, runs }) => [
      String(nodes),
      ...NAMES[study].map((_, phase) => {
        const of = (scheme: Scheme) => (runs[scheme] ?? []).map((run) => settled(run, phase));
        const [a, b] = [of(first), of(second)];
        const slower = a.filter((average, seed) => average > b[seed]).length;
        return `${interval(paired(a, b))}, slower in ${slower} of ${a.length}`;
      }),
    ]),
  );
}

function interval({ mean, low, high }: Estimate): string {
  return `${number(mean)} [${number(low)}, ${number(high)}]`;
}

function mean(values: readonly number[]): string {
  const all: Estimate = estimate(values);
  return `${number(all.mean)} ± ${number(all.high - all.mean)}`;
}

function number(value: number): string {
  const digits = Math.abs(value) < 10 ? 1 : 0;
  const text = value.toFixed(digits);
  return (Number(text) === 0 ? (0).toFixed(digits) : text).replace('-', '−');
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}
