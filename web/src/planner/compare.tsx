import type { JSX } from 'preact';
import { goalMet } from '../../../src/model/plan/goal-met.ts';
import { milliseconds } from '../../../src/model/plan/network.ts';
import { nodesToRemove } from '../../../src/model/plan/removable.ts';
import { someOf } from '../../../src/model/values/prose.ts';
import { amount, gapOf } from '../ui/format.ts';
import { Card, Table } from '../ui/parts.tsx';
import { differences } from './differences.ts';
import type { Run } from './use-planner.ts';

function changedSettings(run: Run, first: Run): string {
  return run === first ? 'Initial' : differences(run, first).join('; ') || 'As plan 1';
}

function changedNodes({ report: { plan } }: Run, { report: { plan: shown } }: Run): string {
  const removed = new Set(nodesToRemove(plan));
  const removedInShown = new Set(nodesToRemove(shown));
  const added = new Set(plan.opened?.map(({ node }) => node));
  const addedInShown = new Set(shown.opened?.map(({ node }) => node));
  const list = (verb: string, names: Set<string>): string[] =>
    names.size === 0 ? [] : [`${verb} ${someOf([...names], 60)}`];
  const changes = [
    ...list('also removes', removed.difference(removedInShown)),
    ...list('keeps', removedInShown.difference(removed)),
    ...list('also adds', added.difference(addedInShown)),
    ...list('does not add', addedInShown.difference(added)),
  ];
  return changes.join('; ') || 'ends with the same nodes';
}

/** Such a plan is cheaper than one that does what was asked. */
function shortfall(plan: Run['report']['plan']): string | undefined {
  if (plan.violations?.length) return 'Breaks rules';
  if (plan.unmet?.some(({ rule }) => rule === 'reserve')) return 'Reserve unmet';
  return goalMet(plan) === false || plan.unreached?.length ? 'Goal unmet' : undefined;
}

function meanRoundTrip({ plan }: Run['report']): string | undefined {
  const mean = plan.network?.meanRoundTripMicroseconds;
  return mean && milliseconds(mean.after);
}

export function Compare({
  runs,
  shown,
  onShow,
}: {
  runs: Run[];
  shown: Run;
  onShow: (run: Run) => void;
}): JSX.Element {
  return (
    <Card title="Compare plans">
      <Table
        isStacked
        label="Plans"
        initial={Infinity}
        rows={runs}
        columns={{
          Plan: (run) => (
            <button type="button" aria-pressed={run === shown} onClick={() => onShow(run)}>
              Plan {runs.indexOf(run) + 1}
            </button>
          ),
          Options: (run) => (
            <>
              {changedSettings(run, runs[0])}
              {shortfall(run.report.plan) && (
                <>
                  {' '}
                  <span class="badge warn">{shortfall(run.report.plan)}</span>
                </>
              )}
            </>
          ),
          'Saving per month': ({ report }) =>
            `${amount(report.monthlySaving, report.isEstimated)} ${report.currency}${report.isEstimated ? ', estimated' : ''}`,
          'Bill per month': ({ report }) => amount(report.monthlyBill.after, report.isEstimated),
          Gap: ({ report }) => gapOf(report.plan).replaceAll(' ', '\u00a0'),
          ...(runs.some(({ report }) => meanRoundTrip(report) !== undefined) && {
            'Mean round trip': ({ report }: Run) => meanRoundTrip(report) ?? 'unknown',
          }),
          Moves: ({ report }) => report.plan.objective.moves,
          Slots: ({ report }) => report.plan.objective.slots,
          'Pods down': ({ report }) => report.plan.downtime,
          'Compared with the plan shown': (run) => run !== shown && changedNodes(run, shown),
        }}
      />
    </Card>
  );
}
