import type { ComponentChildren, JSX } from 'preact';
import { useRef } from 'preact/hooks';
import type { DeploymentPlan } from '../../../sdk/typescript/src/index.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { upgradePlan } from '../../../src/model/upgrade/plan.ts';
import { upgradeSnapshot } from '../../../src/model/upgrade/snapshot.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { reportOn } from '../../../src/planning/report/report.ts';
import { Status } from '../api/problem.tsx';
import { api, quickApi } from '../api/session.ts';
import { useQuery } from '../api/use-query.ts';
import { LivePlan } from '../plan/live-plan.tsx';
import { dateTime } from '../ui/format.ts';
import { Decision } from './decision.tsx';
import { questionLink } from './question.tsx';
import { Realized } from './realized.tsx';
import { hasChanged, StateBadge } from './state.tsx';
import { useReview } from './use-review.ts';

const SAVINGS_POLL_MS = 10_000;

export function Review({ name, id }: { name: string; id: string }): JSX.Element {
  // `latest` is resolved once, so that a newer plan cannot take the place of the one on the screen.
  const shown = useRef(id);
  const current = useQuery(
    async () => {
      const { data } = await quickApi().getDeploymentPlan({ path: { name, id: shown.current } });
      shown.current = data.id;
      return data;
    },
    [],
    3_000,
  );
  const record = current.data;
  const plan = record?.state === 'planning' ? undefined : record?.plan;
  const report = useQuery(async () => {
    if (!record || !plan) return undefined;
    const { data: snapshot } = await api().getSnapshot({ path: { name, id: record.snapshot } });
    const request = { snapshot: upgradeSnapshot(snapshot as Snapshot), options: plan.options };
    return reportOn({ request, plan: upgradePlan(plan) });
  }, [!!plan]);
  const isApplied = record?.state === 'applied';
  const savings = useQuery(
    async () => (isApplied ? (await quickApi().getSavings({ path: { name } })).data : undefined),
    [isApplied],
    SAVINGS_POLL_MS,
  );
  return (
    <>
      <h1>
        <a href={`#/deployments/${name}`}>{name}</a> / Plan{record && ` of ${dateTime(record.createdAt)}`}
      </h1>
      <Status of={[current, report, savings]} />
      {record && !report.data && (
        <p class="card" role="status">
          <StateBadge plan={record} /> {record.reason}
        </p>
      )}
      {record && report.data && (
        <Solved name={name} record={record} report={report.data} onChange={current.retry}>
          {savings.data && <Realized savings={savings.data} isEstimated={report.data.isEstimated} />}
        </Solved>
      )}
    </>
  );
}

interface SolvedProps {
  name: string;
  record: DeploymentPlan;
  report: Report;
  onChange: () => void;
  children: ComponentChildren;
}

/** The decision and the plan show one review. */
function Solved({ name, record, report, onChange, children }: SolvedProps): JSX.Element {
  const review = useReview(name, record);
  const me = useQuery(() => api().getMe(), []);
  const mayAsk = me.data?.data.scopes.some((scope) => scope === 'plan' || scope === 'admin');
  const { risks, outages } = review.data ?? {};
  return (
    <>
      <Decision
        name={name}
        plan={record}
        review={review}
        isEstimated={report.isEstimated}
        onChange={onChange}
      />
      {children}
      <LivePlan
        report={report}
        job={record.job}
        request={async () => (await api().getJobInput({ path: { id: record.job } })).data}
        summary={{
          hidesNext: true,
          offerOptions: mayAsk ? (options) => () => location.assign(questionLink(name, options)) : undefined,
          isOutdated: !record.isCurrent || (review.data && hasChanged(record, review.data)),
          today: risks && { risks, outages: outages ?? [] },
        }}
      />
    </>
  );
}
