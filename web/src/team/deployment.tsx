import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import {
  type DeploymentPlan,
  type PlanState,
  paginate,
  type RealizedSaving,
  type Saving,
} from '../../../sdk/typescript/src/index.ts';
import { wholeBillOf } from '../../../src/model/bill/statement.ts';
import { HOURS_PER_MONTH, perMonth } from '../../../src/planning/report/wording.ts';
import { Status } from '../api/problem.tsx';
import { api } from '../api/session.ts';
import { useQuery } from '../api/use-query.ts';
import { type Point, StepChart } from '../ui/chart.tsx';
import { dateTime, gapOf, number } from '../ui/format.ts';
import { Card, Stat, Table } from '../ui/parts.tsx';
import { StateBadge, WAITING } from './state.tsx';
import { triggersOf } from './triggers.ts';

const PAGE = 20;

async function newestPlans(name: string, count: number, state?: PlanState): Promise<DeploymentPlan[]> {
  const plans: DeploymentPlan[] = [];
  for await (const plan of paginate((query) =>
    api().listDeploymentPlans({ path: { name }, query: { ...query, state } }),
  ))
    if (plans.push(plan) === count) break;
  return plans;
}

function Savings({
  saving: { currency, perHour, total, plans, since, steps },
}: {
  saving: Saving;
}): JSX.Element {
  const points = steps.map((step): Point => [Date.parse(step.at), Number(step.perHour) * HOURS_PER_MONTH]);
  const now = Math.max(Date.now(), ...points.map(([time]) => time));
  return (
    <Card
      title={`Savings in ${currency}`}
      hint="From the prices in applied plans, assuming that emptied nodes were removed."
    >
      <dl class="stats saving">
        <Stat label="Saving per month" value={perMonth(perHour)} unit={currency} />
        <Stat label="Saved so far" value={number(Number(total))} unit={currency}>
          since {dateTime(since)}
        </Stat>
        <Stat label="Plans applied" value={number(plans)} />
      </dl>
      <StepChart
        label="Monthly saving over time"
        formatX={dateTime}
        series={[[[Date.parse(since), 0], ...points, [now, Number(perHour) * HOURS_PER_MONTH]]]}
      />
    </Card>
  );
}

function Realized({ realized }: { realized: RealizedSaving }): JSX.Element {
  const { currency, since, billBefore, billNow, perHour, total } = realized;
  return (
    <Card
      title="Change in the bill"
      hint="From the snapshots since the first run, whatever caused the change."
    >
      <dl class={Number(perHour) > 0 ? 'stats saving' : 'stats'}>
        <Stat
          label="Realized per month"
          value={perHour === undefined ? 'unknown' : perMonth(perHour)}
          unit={currency}
        >
          {perMonth(billBefore)} → {perMonth(billNow)}
        </Stat>
        <Stat label="Realized so far" value={number(Number(total))} unit={currency}>
          since {dateTime(since)}
        </Stat>
      </dl>
    </Card>
  );
}

export function DeploymentPage({ name }: { name: string }): JSX.Element {
  const [count, setCount] = useState(PAGE);
  // Waiting plans are listed separately, so that newer history cannot hide them.
  const lists = useQuery(
    () => Promise.all([undefined, ...WAITING].map((state) => newestPlans(name, count, state))),
    [count],
    10_000,
  );
  const plans = [...new Map(lists.data?.flat().map((plan) => [plan.id, plan])).values()];
  const version = plans.map(({ id, state }) => id + state).join();
  const triggers = useQuery(() => triggersOf(name, plans), [version]);
  const savings = useQuery(() => api().getSavings({ path: { name } }), [version]);
  const estimated = useQuery(
    async () => (await api().getLatestSnapshot({ path: { name } })).data.assumptions?.estimatedPrices,
    [],
  );
  const { waiting, history } = Object.groupBy(plans, ({ state }) =>
    WAITING.includes(state) ? 'waiting' : 'history',
  );
  const table = (label: string, rows: DeploymentPlan[]): JSX.Element => (
    <Table
      label={label}
      initial={Infinity}
      rows={rows}
      columns={{
        Plan: ({ id, createdAt }) => <a href={`#/deployments/${name}/plans/${id}`}>{dateTime(createdAt)}</a>,
        State: ({ state, reason }) => (
          <>
            <StateBadge state={state} /> <span class="muted">{reason}</span>
          </>
        ),
        Alert: ({ id }) => triggers.data?.get(id)?.[0] ?? '–',
        'Saving per month': ({ best }) =>
          best && `${perMonth(wholeBillOf(best).saved)} ${best.cost.currency}`,
        Gap: ({ best }) => best && gapOf(best),
        Moves: ({ best }) => best?.objective.moves,
      }}
    />
  );
  return (
    <>
      <h1>{name}</h1>
      <Status of={[lists, triggers, savings, estimated]} />
      {estimated.data && (
        <p class="notice">This deployment's prices are estimated, and so are its savings.</p>
      )}
      {lists.data && (
        <Card title="Waiting for a decision">
          {waiting ? table('Waiting plans', waiting) : <p class="muted">No plan is waiting.</p>}
        </Card>
      )}
      {savings.data?.data.items.map((saving) => (
        <Savings key={saving.currency} saving={saving} />
      ))}
      {savings.data?.data.realized && <Realized realized={savings.data.data.realized} />}
      {history && <Card title="History">{table('Other plans', history)}</Card>}
      {lists.data?.[0].length === count && (
        <div>
          <button type="button" onClick={() => setCount(count + PAGE)}>
            Show older plans
          </button>
        </div>
      )}
    </>
  );
}
