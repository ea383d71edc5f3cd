import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { derived } from '../../../src/model/options/inherit.ts';
import type { Options } from '../../../src/model/options.ts';
import type { ReportNode } from '../../../src/planning/report/format.ts';
import { Problem } from '../api/problem.tsx';
import { LivePlan } from '../plan/live-plan.tsx';
import type { SummaryProps } from '../plan/summary.tsx';
import { Compare } from './compare.tsx';
import { OptionsForm } from './options-form.tsx';
import { Search } from './search.tsx';
import { type Settings, withStep } from './settings.ts';
import { Start } from './start.tsx';
import { type Attempt, attemptAfter, type Run, usePlanner } from './use-planner.ts';

function withNode(settings: Settings, wanted: 'keep' | 'drain', name: string): Settings {
  const [keep, drain] = (['keep', 'drain'] as const).map((option) => {
    const nodes = (settings[option]?.nodes ?? []).filter((node) => node !== name);
    if (option === wanted) nodes.push(name);
    return nodes.length > 0 ? { nodes } : undefined;
  });
  return { ...settings, keep, drain };
}

/** Stays mounted while hidden, so that plans and a running search survive a visit to the deployments. */
export function Planner({ isVisible }: { isVisible: boolean }): JSX.Element | null {
  const [runs, setRuns] = useState<Run[]>([]);
  const [run, show] = useState<Run>();
  const [isEditing, setEditing] = useState(false);
  const { progress, failure, start, stop, dismiss } = usePlanner((next) => {
    setRuns((all) => [...all, next]);
    show(next);
    setEditing(false);
  });
  if (!isVisible) return null;
  const plan = (attempt: Attempt): void => {
    document.querySelector('main')?.focus();
    scrollTo(0, 0);
    start(attempt);
  };
  const status = progress ? <Search progress={progress} onStop={stop} /> : <Problem {...failure} />;
  if (!run)
    return (
      <>
        {progress && <h1>Planning</h1>}
        {status}
        {!progress && <Start onInput={(input) => plan({ input })} />}
      </>
    );

  const actions = ({ name, outcome }: ReportNode): JSX.Element | null => {
    if (outcome !== 'kept' && outcome !== 'removed') return null;
    const wanted = outcome === 'kept' ? 'drain' : 'keep';
    return (
      <div>
        <button
          type="button"
          disabled={!!progress}
          onClick={() => plan(attemptAfter(run, withNode(run.settings, wanted, name)))}
        >
          Plan with this node {wanted === 'keep' ? 'kept' : 'drained'}
        </button>
      </div>
    );
  };
  const planWith = (asked: Options): void => plan(attemptAfter(run, derived(run.settings, asked)));
  const makeRoom: SummaryProps['onMakeRoom'] = ({ flags }) =>
    planWith({ makeRoom: true, reserve: flags.includes('rollouts') ? { rollouts: true } : 'none' });
  const reset = (): void => {
    setRuns([]);
    show(undefined);
    dismiss();
  };
  const index = runs.indexOf(run);
  return (
    <>
      <div class="row spread">
        <h1>{run.input.title}</h1>
        <div class="row">
          <button type="button" disabled={!!progress} onClick={reset}>
            Start over
          </button>
          <button
            type="button"
            class="primary"
            aria-expanded={isEditing}
            onClick={() => setEditing(!isEditing)}
          >
            Change options or prices
          </button>
        </div>
      </div>
      {status}
      {isEditing && <OptionsForm key={`options-${index}`} run={run} isBusy={!!progress} onSubmit={plan} />}
      {runs.length > 1 && <Compare runs={runs} shown={run} onShow={show} />}
      <LivePlan
        key={index}
        report={run.report}
        title={run.input.title}
        job={run.job}
        request={async () => run.request}
        onStep={
          progress ? undefined : ({ options }) => plan(attemptAfter(run, withStep(run.settings, options)))
        }
        actions={actions}
        summary={progress ? {} : { onMakeRoom: makeRoom, onRemedy: planWith }}
      />
    </>
  );
}
