import type { JSX } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { PendingReport, PlanRequest } from '../../../sdk/typescript/src/index.ts';
import { MAX_WORK_LIMIT } from '../../../src/model/options.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { htmlReport } from '../../../src/planning/report/html.ts';
import { markdownReport } from '../../../src/planning/report/markdown.ts';
import { forApproval, forPage } from '../../../src/planning/report/reader.ts';
import { ActionProblem } from '../api/action-problem.tsx';
import { fetchAsset } from '../api/fetch-asset.ts';
import { Problem } from '../api/problem.tsx';
import { api } from '../api/session.ts';
import { useQuery } from '../api/use-query.ts';
import { download, downloadPlan } from '../ui/download.ts';
import type { PanelExtras } from './node-panel.tsx';
import { PlanView } from './plan-view.tsx';
import { Scores } from './scores.tsx';
import type { SummaryProps } from './summary.tsx';

interface Props extends Pick<PanelExtras, 'actions'> {
  report: Report;
  /** The input's name, for the downloaded report. */
  title?: string;
  request: () => Promise<PlanRequest>;
  /** The job whose report has the further steps. */
  job: string;
  summary?: SummaryProps;
}

const FIRST_WORK_LIMIT = 5_000_000;

function asPlanned(report: Report): Report {
  const caveat =
    'The cluster, its prices or its options have changed since the planning. All savings, risks and outages here date from then.';
  return {
    ...report,
    headline: `When it was planned: ${report.headline}`,
    caveats: [caveat, ...report.caveats],
  };
}

function OnMount({ run }: { run: () => void }): null {
  useEffect(run, []);
  return null;
}

/** A plan with a server behind it. Further steps load at once; reasons are computed when the first node is opened. */
export function LivePlan({ report: first, title, job, request, actions, summary }: Props): JSX.Element {
  const [pending, setPending] = useState<PendingReport>();
  const whole = useQuery(
    async (signal) =>
      (await api().waitForReport(job, { signal, maxOutageMs: 0, onProgress: setPending })) as Report,
    [job],
  );
  const soFar =
    pending?.job === job && pending.steps?.length ? (pending.steps as Report['steps']) : first.steps;
  const given = whole.data ?? first;
  const { plan } = given;
  const [workLimit, setWorkLimit] = useState(0);
  const [downloadError, setDownloadError] = useState<unknown>();
  const explanation = useQuery(async () => {
    if (workLimit === 0) return undefined;
    const { snapshot, options } = await request();
    // The server solves again, so it has to end where the stopped search did.
    const stop = plan.stoppedBy === 'stopped' && { workLimit: Math.min(MAX_WORK_LIMIT, plan.work || 1) };
    const { data } = await api().explainPlan({
      body: { snapshot, options: { ...options, ...stop }, reasons: { workLimit } },
    });
    return {
      reasons: { nodes: data.nodes, relaxations: data.relaxations },
      isSamePlan: JSON.stringify(data.plan.slots) === JSON.stringify(plan.slots),
    };
  }, [workLimit]);
  const reasons = explanation.data?.reasons;
  const report = useMemo(() => ({ ...forPage(given), reasons }), [given, reasons]);
  // A downloaded report has no controls, so it names the flags.
  const addressed = summary?.hidesNext ? forApproval(given) : given;
  const worded = summary?.isOutdated ? asPlanned(addressed) : addressed;
  const exported = explanation.data?.isSamePlan ? { ...worded, reasons } : worded;
  const explain: PanelExtras['explain'] = ({ name }) => {
    if (workLimit === 0) return <OnMount run={() => setWorkLimit(FIRST_WORK_LIMIT)} />;
    if (explanation.isLoading)
      return (
        <p role="status" class="muted">
          Searching for reasons…
        </p>
      );
    const isOpen = report.reasons?.nodes.find(({ node }) => node === name)?.proved === false;
    return (
      <>
        <Problem {...explanation} />
        {explanation.data?.isSamePlan === false && (
          <p class="notice">These reasons come from a repeated search, whose plan differs from this one.</p>
        )}
        {isOpen && workLimit * 5 <= MAX_WORK_LIMIT && (
          <div>
            <button type="button" onClick={() => setWorkLimit(workLimit * 5)}>
              Search longer
            </button>
          </div>
        )}
      </>
    );
  };
  const saveHtml = (): void => {
    setDownloadError(undefined);
    fetchAsset('/web/report.txt').then(
      (template) => download('plan.html', htmlReport(template, exported, title)),
      setDownloadError,
    );
  };
  return (
    <PlanView
      report={report}
      explain={explain}
      actions={actions}
      scores={(matches) => <Scores job={job} matches={matches} />}
      summary={{ ...summary, isLoading: whole.isLoading }}
      steps={{
        status: <Problem {...whole} />,
        isLoading: whole.isLoading,
        ...(!whole.data && { soFar }),
      }}
    >
      <div class="row downloads">
        <span class="muted">Download</span>
        <button type="button" onClick={() => downloadPlan(plan)}>
          plan.json
        </button>
        <button type="button" onClick={saveHtml}>
          HTML
        </button>
        <button type="button" onClick={() => download('plan.md', markdownReport(exported))}>
          Markdown
        </button>
      </div>
      <ActionProblem error={downloadError} retry={saveHtml} />
    </PlanView>
  );
}
