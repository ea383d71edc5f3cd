import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { type DeploymentTotal, paginate } from '../../../sdk/typescript/src/index.ts';
import { roughly } from '../../../src/planning/report/wording.ts';
import { Status } from '../api/problem.tsx';
import { api } from '../api/session.ts';
import { useQuery } from '../api/use-query.ts';
import { age, dateTime, number } from '../ui/format.ts';
import { Card, Stat, Table } from '../ui/parts.tsx';
import { StateBadge } from './state.tsx';

const POLL_MS = 30_000;

function LatestPlan({ name }: { name: string }): JSX.Element {
  const { data, error } = useQuery(
    () => api().listDeploymentPlans({ path: { name }, query: { limit: '1' } }),
    [name],
    POLL_MS,
  );
  if (error || !data) return <span class="muted">{error ? 'Unavailable' : '…'}</span>;
  const [plan] = data.data.items;
  return plan ? (
    <a href={`#/deployments/${name}/plans/${plan.id}`}>
      <StateBadge state={plan.state} />
    </a>
  ) : (
    <span class="muted">None</span>
  );
}

function Total({ total }: { total: DeploymentTotal }): JSX.Element {
  const { currency, deployments, planned, unpricedNodes } = total;
  const monthly = (label: string, amount: string | undefined, note: string): JSX.Element => (
    <Stat
      label={label}
      value={amount === undefined ? 'Unknown' : roughly(amount)}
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
        {monthly('Possible saving', total.possibleMonthlySaving, `Planned: ${planned} of ${deployments}`)}
        {monthly('Realized saving', total.realizedMonthlySaving, '')}
        <Stat label="Waiting approvals" value={number(total.waitingApprovals)} />
      </dl>
    </section>
  );
}

function money(amount: string | undefined, currency = ''): string {
  return amount === undefined ? '–' : `${roughly(amount)} ${currency}`;
}

export function Deployments(): JSX.Element {
  const [totals, setTotals] = useState<DeploymentTotal[]>([]);
  const page = async (query: { cursor?: string }) => {
    const answer = await api().listDeployments({ query });
    setTotals(answer.data.totals ?? []);
    return answer;
  };
  const list = useQuery(() => Array.fromAsync(paginate(page)), [], POLL_MS);
  return (
    <>
      <h1>Deployments</h1>
      <Status of={[list]} />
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
        <div class="card">
          <Table
            label="Deployments"
            initial={50}
            rows={list.data}
            columns={{
              Name: ({ name }) => <a href={`#/deployments/${name}`}>{name}</a>,
              'Latest plan': ({ name }) => <LatestPlan key={name} name={name} />,
              Nodes: ({ snapshot }) => number(snapshot.nodes),
              Pods: ({ snapshot }) => number(snapshot.replicas),
              'Bill per month': ({ overview }) => money(overview?.monthlyBill, overview?.currency),
              'Possible saving': ({ overview }) => money(overview?.possibleMonthlySaving, overview?.currency),
              'Realized saving': ({ overview }) => money(overview?.realizedMonthlySaving, overview?.currency),
              Waiting: ({ overview }) => number(overview?.waitingApprovals ?? 0),
              'Age of data': ({ snapshot, overview }) => (
                <span title={dateTime(snapshot.confirmedAt)}>{overview && age(overview.ageSeconds)}</span>
              ),
            }}
          />
        </div>
      )}
    </>
  );
}
