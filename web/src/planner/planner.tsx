import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { derived, inherited } from '../../../src/model/options/inherit.ts';
import type { Options } from '../../../src/model/options.ts';
import type { ReportNode } from '../../../src/planning/report/format.ts';
import { Problem } from '../api/problem.tsx';
import { LivePlan } from '../plan/live-plan.tsx';
import type { SummaryProps } from '../plan/summary.tsx';
import { useTitle } from '../ui/use-title.ts';
import { Compare } from './compare.tsx';
import { OptionsForm } from './options-form.tsx';
import { Search } from './search.tsx';
import { type Settings, withStep } from './settings.ts';
import { inputOf, Start } from './start.tsx';
import { useDroppedFiles } from './use-dropped-files.ts';
import { type Attempt, attemptAfter, type Run, usePlanner } from './use-planner.ts';

function withNode(given: Settings, wanted: 'keep' | 'drain', name: string): Settings {
  // Making room sets its own reserve, which must not outlast that goal.
  const standing = given.makeRoom ? { ...given, reserve: undefined } : given;
  const settings = wanted === 'drain' ? inherited(standing, { drain: { nodes: [name] } }).kept : given;
  const [keep, drain] = (['keep', 'drain'] as const).map((option) => {
    const { nodes: named = [], ...selection } = settings[option] ?? {};
    const nodes = [...named.filter((node) => node !== name), ...(option === wanted ? [name] : [])];
    return nodes.length + Object.keys(selection).length > 0 ? { ...selection, nodes } : undefined;
  });
  return { ...settings, keep, drain };
}

/** Stays mounted while hidden, so that plans and a running search survive a visit to the deployments. */
export function Planner({ isVisible }: { isVisible: boolean }): JSX.Element | null {
  const [runs, setRuns] = useState<Run[]>([]);
  const [run, show] = useState<Run>();
  const [isEditing, setEditing] = useState(false);
  const { progress, failure, start, stop, dismiss } = usePlanner((next) => {
    // Plans of different clusters cannot be compared.
    const isSameCluster = (other: Run): boolean =>
      other.input.files.some((file) => next.input.files.includes(file));
    setRuns((all) => [...all.filter(isSameCluster), next]);
    show(next);
    setEditing(false);
  });
  const edited = useRef<Settings | undefined>(undefined);
  const reset = (): void => {
    setRuns([]);
    show(undefined);
    dismiss();
  };
  const planFiles = (files: FileList): unknown => start({ input: inputOf([...files]) });
  const isOver = useDroppedFiles(isVisible && !progress ? planFiles : undefined);
  useTitle(isVisible ? run?.input.title : undefined);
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
        {!progress && <Start isOver={isOver} onInput={(input) => plan({ input })} />}
      </>
    );

  // An offer adds to what the open form shows.
  const settings = (): Settings => (isEditing && edited.current) || run.settings;
  const actions = ({ name, outcome }: ReportNode): JSX.Element | null => {
    if (outcome !== 'kept' && outcome !== 'removed') return null;
    const wanted = outcome === 'kept' ? 'drain' : 'keep';
    return (
      <div>
        <button
          type="button"
          disabled={!!progress}
          onClick={() => plan(attemptAfter(run, withNode(settings(), wanted, name)))}
        >
          Plan with this node {wanted === 'keep' ? 'kept' : 'drained'}
        </button>
      </div>
    );
  };
  const planWith = (asked: Options): void => plan(attemptAfter(run, derived(settings(), asked)));
  const makeRoom: SummaryProps['onMakeRoom'] = ({ flags }) =>
    planWith({ makeRoom: true, reserve: flags.includes('rollouts') ? { rollouts: true } : 'none' });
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
      {isEditing && (
        <OptionsForm
          key={`options-${run.job}`}
          run={run}
          isBusy={!!progress}
          onEdit={(shown) => {
            edited.current = shown;
          }}
          onSubmit={plan}
        />
      )}
      {runs.length > 1 && <Compare runs={runs} shown={run} onShow={show} />}
      <LivePlan
        key={run.job}
        report={run.report}
        title={run.input.title}
        job={run.job}
        request={async () => run.request}
        onStep={
          progress ? undefined : ({ options }) => plan(attemptAfter(run, withStep(settings(), options)))
        }
        actions={actions}
        summary={progress ? {} : { onMakeRoom: makeRoom, onRemedy: planWith }}
      />
    </>
  );
}
