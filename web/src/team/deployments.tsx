import type { JSX } from 'preact';
import { paginate } from '../../../sdk/typescript/src/index.ts';
import { Status } from '../api/problem.tsx';
import { api } from '../api/session.ts';
import { useQuery } from '../api/use-query.ts';
import { dateTime, number } from '../ui/format.ts';
import { Card, Table } from '../ui/parts.tsx';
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

export function Deployments(): JSX.Element {
  const list = useQuery(
    () => Array.fromAsync(paginate((query) => api().listDeployments({ query }))),
    [],
    POLL_MS,
  );
  return (
    <>
      <h1>Deployments</h1>
      <Status of={[list]} />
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
            initial={20}
            rows={list.data}
            columns={{
              Name: ({ name }) => <a href={`#/deployments/${name}`}>{name}</a>,
              'Latest plan': ({ name }) => <LatestPlan key={name} name={name} />,
              Nodes: ({ snapshot }) => number(snapshot.nodes),
              Pods: ({ snapshot }) => number(snapshot.replicas),
              'Last report': ({ snapshot }) => dateTime(snapshot.confirmedAt),
            }}
          />
        </div>
      )}
    </>
  );
}
