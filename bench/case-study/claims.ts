import { type Estimate, estimate } from '../paper/statistics.ts';
import type { Scheme } from './policy.ts';
import type { Interval, Run } from './simulate.ts';
import type { Group } from './studies.ts';

/** A claim of the paper, and its test. The tests were fixed before any policy was run. */
export interface Claim {
  study: Group['study'];
  text: string;
  /** One number for each informative seed. The claim holds where they are negative. */
  difference(group: Group): number[];
}

/** A phase's result once a policy has had two minutes to react: the means of its last three rates. */
export function settled(
  run: Run,
  phase: number,
  metric: 'average' | 'p99' | 'deviation' = 'average',
): number {
  const [, ...later]: Interval[] = run.intervals.filter((interval) => interval.phase === phase);
  return later.reduce((sum, interval) => sum + interval[metric], 0) / later.length;
}

const runsOf = ({ runs }: Group, scheme: Scheme): Run[] => runs[scheme] ?? [];

/** How far response times are above the target after the first phase, on average over time: spikes count by height and length. */
export function excess(run: Run, target: number): number {
  const later = run.steps.slice(run.steps.length / 3);
  return later.reduce((sum, average) => sum + Math.max(0, average - target), 0) / later.length;
}

const exceeds = (phase: number) => (group: Group) =>
  runsOf(group, 'default').map((run) => group.target - settled(run, phase));

/** Only where the default scheduler ends above the target is there anything to restore. */
const restores = (scheme: Scheme, phase: number) => (group: Group) =>
  runsOf(group, scheme)
    .filter((_, seed) => settled(runsOf(group, 'default')[seed], phase) > group.target)
    .map((run) => settled(run, phase) - group.target);

const lower = (phase: number, metric: 'average' | 'p99' | 'deviation') => (group: Group) =>
  runsOf(group, 'call-graph-aware').map(
    (run, seed) => settled(run, phase, metric) - settled(runsOf(group, 'default')[seed], phase, metric),
  );

export const CLAIMS: readonly Claim[] = [
  {
    study: 'graphs',
    text: 'The default scheduler misses the target in call graph 2.',
    difference: exceeds(1),
  },
  {
    study: 'graphs',
    text: 'The default scheduler misses the target in call graph 3.',
    difference: exceeds(2),
  },
  {
    study: 'graphs',
    text: 'Policy 1 restores the target in call graph 2.',
    difference: restores('call-graph-aware', 1),
  },
  { study: 'graphs', text: 'Policy 1 is faster in call graph 2.', difference: lower(1, 'average') },
  { study: 'graphs', text: 'Policy 1 is faster in call graph 3.', difference: lower(2, 'average') },
  { study: 'graphs', text: 'Policy 1 is faster in call graph 4.', difference: lower(3, 'average') },
  { study: 'graphs', text: 'Policy 1 has a lower p99 in call graph 2.', difference: lower(1, 'p99') },
  { study: 'graphs', text: 'Policy 1 has a lower p99 in call graph 3.', difference: lower(2, 'p99') },
  {
    study: 'graphs',
    text: 'Policy 1 has a lower deviation in call graph 2.',
    difference: lower(1, 'deviation'),
  },
  {
    study: 'graphs',
    text: 'Policy 1 has a lower deviation in call graph 3.',
    difference: lower(2, 'deviation'),
  },
  {
    study: 'graphs',
    text: 'Policy 1 spreads the pods less evenly.',
    difference: (group) =>
      runsOf(group, 'call-graph-aware').map(
        (run, seed) => runsOf(group, 'default')[seed].fullest - run.fullest,
      ),
  },
  { study: 'delays', text: 'High delays miss the target without a policy.', difference: exceeds(1) },
  {
    study: 'delays',
    text: 'Policy 1 restores the target under high delays.',
    difference: restores('call-graph-aware', 1),
  },
  {
    study: 'delays',
    text: 'Policy 4 restores the target under high delays.',
    difference: restores('hybrid', 1),
  },
  {
    study: 'delays',
    text: 'Spikes are shorter and lower under policy 4 than under policy 1.',
    difference: (group) =>
      runsOf(group, 'hybrid').map(
        (run, seed) =>
          excess(run, group.target) - excess(runsOf(group, 'call-graph-aware')[seed], group.target),
      ),
  },
];

export type Verdict = 'confirmed' | 'holds, not for all parameters' | 'open' | 'does not hold';

export interface Finding {
  claim: string;
  setting: string;
  verdict: Verdict;
  difference: Estimate | undefined;
  /** Variants of the parameters with which it does not hold. */
  fails: string[];
}

/** A verdict needs at least this many informative seeds. */
const LEAST_SEEDS = 10;

/** @param groups of one setting: as the parameters are, and all variants */
export function judge(claim: Claim, groups: readonly Group[]): Finding {
  const estimates = groups.map((group) => {
    const values = claim.difference(group);
    // If no policy was ever triggered, all runs are the same.
    const isTooLittle = values.length < LEAST_SEEDS || values.every((value) => value === 0);
    return { variant: group.variant, difference: isTooLittle ? undefined : estimate(values) };
  });
  const holds = (difference: Estimate | undefined) => difference !== undefined && difference.high < 0;
  const difference = estimates.find(({ variant }) => variant === 'base')?.difference;
  const fails = estimates.flatMap((each) => (holds(each.difference) ? [] : [each.variant]));
  const verdict = holds(difference)
    ? fails.length === 0
      ? 'confirmed'
      : 'holds, not for all parameters'
    : difference === undefined || difference.low < 0
      ? 'open'
      : 'does not hold';
  return { claim: claim.text, setting: settingOf(groups[0]), verdict, difference, fails };
}

export function settingOf({ nodes, replicas, study, target }: Group): string {
  return `${nodes} nodes, ${study === 'graphs' ? `× ${replicas}` : `${target} ms`}`;
}
