import type { JSX } from 'preact';
import { type DeploymentSnapshot, paginate } from '../../../sdk/typescript/src/index.ts';
import { counted } from '../../../src/model/values/counted.ts';
import { api } from '../api/session.ts';
import { type Point, StepChart } from '../ui/chart.tsx';
import { amount, dateTime, number } from '../ui/format.ts';
import { Card, Stat } from '../ui/parts.tsx';

const MAX_SNAPSHOTS = 1_000;

/** Newest first. */
export async function newestSnapshots(name: string): Promise<DeploymentSnapshot[]> {
  const found: DeploymentSnapshot[] = [];
  for await (const snapshot of paginate((query) =>
    api().listSnapshots({ path: { name }, query: { ...query, limit: '100' } }),
  ))
    if (found.push(snapshot) === MAX_SNAPSHOTS) break;
  return found;
}

export function BillHistory({ snapshots }: { snapshots: DeploymentSnapshot[] }): JSX.Element | null {
  const [latest] = snapshots;
  if (!latest?.bill) return null;
  const { currency, monthly, isEstimated, unpricedNodes } = latest.bill;
  const points = snapshots
    .flatMap(({ createdAt, bill }): Point[] =>
      bill?.currency === currency ? [[Date.parse(createdAt), Number(bill.monthly)]] : [],
    )
    .reverse();
  return (
    <Card title="Bill" hint={`From ${counted(points.length, 'snapshots')}.`}>
      <dl class="stats">
        <Stat
          label={isEstimated ? 'Estimated bill per month' : 'Bill per month'}
          value={amount(monthly, isEstimated)}
          unit={currency}
        >
          {unpricedNodes > 0 && `Without ${counted(unpricedNodes, 'nodes')} of unknown price`}
        </Stat>
        <Stat label="Nodes" value={number(latest.nodes)} />
        <Stat label="Pods" value={number(latest.replicas)}>
          as of {dateTime(latest.confirmedAt)}
        </Stat>
      </dl>
      <StepChart
        label="Monthly bill over time"
        formatX={dateTime}
        fromZero
        series={[[...points, [Math.max(Date.now(), Date.parse(latest.confirmedAt)), Number(monthly)]]]}
      />
    </Card>
  );
}
