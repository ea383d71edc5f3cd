import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import {
  type Deployment,
  type DeploymentPlan,
  type DeploymentTotal,
  paginate,
} from '../../../sdk/typescript/src/index.ts';
import { roughly } from '../../../src/planning/report/wording.ts';
import { Problem, Status } from '../api/problem.tsx';
import { quickApi } from '../api/session.ts';
import { useQuery } from '../api/use-query.ts';
import { download } from '../ui/download.ts';
import { age, dateTime, number } from '../ui/format.ts';
import { Card, Stat, Table } from '../ui/parts.tsx';
import { StateBadge } from './state.tsx';

const POLL_MS = 30_000;

function LatestPlans({ name, plans }: { name: string; plans: readonly DeploymentPlan[] }): JSX.Element {
  if (plans.length === 0) return <span class="muted">None</span>;
  return (
    <span class="row">
      {plans.map((plan) => (
        <a key={plan.id} href={`#/deployments/${name}/plans/${plan.id}`}>
          <StateBadge plan={plan} />
        </a>
      ))}
    </span>
  );
}

/** @param isPossible whether it is the possible saving, which has marks of its own */
function marked(amount: string, figures: Deployment['overview'], isPossible: boolean): string {
  const isEstimated = figures?.isEstimated || (isPossible && figures?.isSavingEstimated);
  return `${isPossible && figures?.needsRepair ? 'up to ' : ''}${isEstimated ? '≈ ' : ''}${roughly(amount)}`;
}

function Total({ total }: { total: DeploymentTotal }): JSX.Element {
  const { currency, deployments, planned, unpricedNodes } = total;
  const monthly = (
    label: string,
    amount: string | undefined,
    note: string,
    isPossible = false,
  ): JSX.Element => (
    <Stat
      label={label}
      value={amount === undefined ? 'Unknown' : marked(amount, total, isPossible)}
      unit={amount === undefined ? '' : currency}
    >
      {note}
    </Stat>
  );
  return (
    <section class="card" aria-label={`Totals in ${currency}`}>
      <dl class="stats">
        {monthly(
          'Bill per month',
          total.monthlyBill,
          unpricedNodes > 0 ? `Nodes without a price: ${unpricedNodes}` : '',
        )}
        {monthly(
          'Planned saving',
          total.possibleMonthlySaving,
          `With a plan: ${planned} of ${deployments}`,
          true,
        )}
        {monthly('Realized saving', total.realizedMonthlySaving, '')}
        <Stat label="Waiting approvals" value={number(total.waitingApprovals)} />
      </dl>
    </section>
  );
}

const AMOUNTS = {
  'Bill per month': 'monthlyBill',
  'Planned saving': 'possibleMonthlySaving',
  'Realized saving': 'realizedMonthlySaving',
} as const;

/** One cell function for each column of money. */
function byAmount<Cell>(
  cell: (amount: string | undefined, overview: Deployment['overview'], isPossible: boolean) => Cell,
): Record<string, (row: Deployment) => Cell> {
  return Object.fromEntries(
    Object.entries(AMOUNTS).map(([title, field]) => [
      title,
      ({ overview }: Deployment) => cell(overview?.[field], overview, field === 'possibleMonthlySaving'),
    ]),
  );
}

export function Deployments(): JSX.Element {
  const [totals, setTotals] = useState<DeploymentTotal[]>([]);
  const latest = useRef(new Map<string, DeploymentPlan[]>());
  const page = async (query: { cursor?: string }) => {
    const answer = await quickApi().listDeployments({ query });
    setTotals(answer.data.totals ?? []);
    for (const { deployment, plans } of answer.data.latestPlans ?? []) latest.current.set(deployment, plans);
    return answer;
  };
  const list = useQuery(() => Array.fromAsync(paginate(page)), [], POLL_MS);
  const [csvError, setCsvError] = useState<unknown>();
  const saveCsv = (): void => {
    setCsvError(undefined);
    import('./fleet-csv.ts').then(
      ({ fleetCsv }) => download('deployments.csv', fleetCsv(list.data ?? [])),
      setCsvError,
    );
  };
  return (
    <>
      <div class="row spread">
        <h1>Deployments</h1>
        {!!list.data?.length && (
          <button type="button" onClick={saveCsv}>
            Download CSV
          </button>
        )}
      </div>
      <Status of={[list]} />
      <Problem error={csvError} retry={saveCsv} />
      {totals.map((total) => (
        <Total key={total.currency} total={total} />
      ))}
      {list.data?.length === 0 && (
        <Card title="No deployments yet">
          <p class="muted">
            A deployment is a cluster that reports to this server. Run <code>restow agent</code> for it, or
            upload a snapshot with <code>PUT /v1/deployments/NAME/snapshot</code>.
          </p>
        </Card>
      )}
      {!!list.data?.length && (
        <div class="card stack">
          <Table
            label="Deployments"
            initial={50}
            isStacked
            rows={list.data}
            sortBy={{
              Name: ({ name }) => name,
              ...byAmount((amount) => (amount === undefined ? undefined : Number(amount))),
              Nodes: ({ snapshot }) => snapshot.nodes,
              Pods: ({ snapshot }) => snapshot.replicas,
              Waiting: ({ overview }) => overview?.waitingApprovals,
              'Age of data': ({ overview }) => overview?.ageSeconds,
            }}
            columns={{
              Name: ({ name }) => <a href={`#/deployments/${name}`}>{name}</a>,
              'Latest plan': ({ name }) => <LatestPlans name={name} plans={latest.current.get(name) ?? []} />,
              ...byAmount((amount, overview, isPossible) =>
                amount === undefined ? '–' : `${marked(amount, overview, isPossible)} ${overview?.currency}`,
              ),
              Nodes: ({ snapshot }) => number(snapshot.nodes),
              Pods: ({ snapshot }) => number(snapshot.replicas),
              Waiting: ({ overview }) => number(overview?.waitingApprovals ?? 0),
              'Age of data': ({ snapshot, overview }) => (
                <span title={dateTime(snapshot.confirmedAt)}>{overview && age(overview.ageSeconds)}</span>
              ),
            }}
          />
          <p class="muted">
            {totals.some((total) => total.isEstimated || total.isSavingEstimated) &&
              '≈ marks estimated prices. '}
            The planned saving is that of the latest plan, whose page shows what else could be saved.
          </p>
        </div>
      )}
    </>
  );
}
