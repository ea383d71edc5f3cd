import type { ComponentChildren, JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { counted } from '../../../src/model/values/counted.ts';
import { someOf } from '../../../src/model/values/prose.ts';
import { blockerText, subjectsOf } from '../../../src/planning/report/blockers.ts';
import { chargeColumns, dearestCalls } from '../../../src/planning/report/call-charges.ts';
import { findingsOf } from '../../../src/planning/report/findings.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { partColumns, partTitle, shownParts } from '../../../src/planning/report/locations.ts';
import type { ListedMove } from '../../../src/planning/report/moves.ts';
import { statedResources, utilizationColumns } from '../../../src/planning/report/utilization-text.ts';
import { groupTitle, roughly } from '../../../src/planning/report/wording.ts';
import { Card, List, Table } from '../ui/parts.tsx';
import { CallGraph } from './call-graph.tsx';
import { NodeMap } from './node-map.tsx';
import { NodePanel, type PanelExtras } from './node-panel.tsx';
import { Outages } from './outages.tsx';
import { SavingCurve } from './saving-curve.tsx';
import { Steps, type StepsProps } from './steps.tsx';
import { Summary, type SummaryProps } from './summary.tsx';
import { Timeline } from './timeline.tsx';

const LEGEND = {
  running: 'Requested',
  old: 'Original pod',
  new: 'Replacement pod',
  before: 'Before',
  removed: 'Removed node',
};

/** The view of the page and of the offline report. Its children follow the further steps. */
export function PlanView({
  report,
  children,
  steps,
  summary,
  scores,
  ...extras
}: PanelExtras & {
  steps?: StepsProps;
  summary?: SummaryProps;
  scores?: (matches: (workload: string, replica: string, node?: string) => boolean) => ComponentChildren;
  report: Report;
  children?: ComponentChildren;
}): JSX.Element {
  const { plan, blockers, calls, currency, cluster } = report;
  const findings = useMemo(() => findingsOf(report), [report]);
  const [step, setStep] = useState(plan.slots.length + 1);
  const [filter, setFilter] = useState('');
  const [selected, setSelected] = useState<string>();
  const query = filter.trim().toLowerCase();
  const matches = (text?: string): boolean => !query || !!text?.toLowerCase().includes(query);
  const named = useMemo(
    () =>
      new Set(
        report.nodes
          .filter(({ name, zone, group, instanceType, outcome }) =>
            [name, zone, group, instanceType, outcome].some(matches),
          )
          .map(({ name }) => name),
      ),
    [report.nodes, query],
  );
  const nodes = useMemo(
    () =>
      report.nodes.filter(
        ({ name, pods }) =>
          named.has(name) ||
          pods.some((pod) => matches(pod.workload) || matches(`${pod.workload.split('/')[0]}/${pod.name}`)),
      ),
    [named],
  );
  const allMoves = report.moves;
  const parts = shownParts(report);
  const charged = useMemo(() => dearestCalls(report), [report]);
  const curve = useMemo(() => plan.slots.length > 0 && <SavingCurve plan={plan} />, [plan]);
  const isSlot = step >= 1 && step <= plan.slots.length;
  const moves = isSlot ? allMoves.filter(({ slot }) => slot === step) : allMoves;
  const isListed = ({ workload, replica, from, to }: ListedMove): boolean =>
    matches(workload) || matches(replica) || named.has(from) || named.has(to);
  const listedPods = new Set(
    query ? allMoves.filter(isListed).map(({ workload, replica }) => `${workload} ${replica}`) : [],
  );
  const isScored = (workload: string, replica: string, best = ''): boolean =>
    matches(workload) || matches(replica) || named.has(best) || listedPods.has(`${workload} ${replica}`);
  const node = report.nodes.find(({ name }) => name === selected);
  const link = (name: string): JSX.Element => (
    <button type="button" class="link" onClick={() => setSelected(name)}>
      {name}
    </button>
  );
  return (
    <>
      <Summary report={report} {...summary} />
      <Outages report={report} {...summary} />
      {summary?.isOutdated && (
        <p class="notice">The rest of this page shows the cluster and the prices as they were planned.</p>
      )}
      {calls.length > 0 && (
        <CallGraph
          calls={calls}
          network={plan.network}
          moving={new Set(moves.map(({ workload }) => workload))}
        />
      )}
      <Steps report={report} offerOptions={summary?.offerOptions} {...steps} />
      {children}
      {parts.length > 0 && (
        <Card title="Bill by location" hint="A negative saving is a cost that the plan adds.">
          <Table
            label="Parts of the bill before and after"
            rows={parts}
            columns={{ Location: partTitle, ...partColumns(currency) }}
          />
        </Card>
      )}
      {charged.length > 0 && (
        <Card
          title="Dearest calls"
          hint="Replies are the share of the bytes that the callee sends. If unknown, half."
        >
          <Table
            label="Charges of calls before and after"
            initial={5}
            rows={charged}
            columns={chargeColumns(currency)}
          />
        </Card>
      )}
      <Card title="Node groups" hint="Requests are a share of the capacity that DaemonSets leave.">
        <Table
          label="Node groups before and after"
          initial={6}
          rows={cluster.groups}
          columns={{ Group: groupTitle, ...utilizationColumns(currency, statedResources(report), cluster) }}
        />
      </Card>
      <section class="card stack" aria-label="Nodes">
        <div class="row spread">
          <div>
            <h2>Nodes</h2>
            <p class="muted">Bars show what pods request. Select a node to see why it stays.</p>
          </div>
          <input
            type="search"
            class="filter"
            aria-label="Filter"
            placeholder="Filter by node, pool, workload or pod"
            value={filter}
            onInput={(event) => setFilter(event.currentTarget.value)}
          />
        </div>
        <Timeline plan={plan} step={step} onStep={setStep} />
        <p class="legend">
          {Object.entries(LEGEND).map(([kind, text]) => (
            <span key={kind}>
              <i class={kind} />
              {text}
            </span>
          ))}
          {report.nodes.some(({ outcome }) => outcome === 'added') && (
            <span>
              <i class="added" />
              Added node
            </span>
          )}
        </p>
        <NodeMap
          nodes={nodes}
          step={step}
          isAfter={step > plan.slots.length}
          isEstimated={report.isEstimated}
          selected={selected}
          onSelect={setSelected}
        />
      </section>
      {node && (
        <NodePanel
          key={node.name}
          node={node}
          report={report}
          onClose={() => setSelected(undefined)}
          {...extras}
        />
      )}
      {moves.length > 0 && (
        <Card
          title={isSlot ? `Moves in slot ${step}` : 'Moves'}
          hint={
            query
              ? `Only moves whose workload, pod or node matches “${filter}”.`
              : 'The moves of a slot run together. The next slot starts when all are done.'
          }
        >
          <Table
            isStacked
            label="List of moves"
            rows={moves.filter(isListed)}
            columns={{
              Slot: ({ slot }) => slot,
              Workload: ({ workload }) => workload,
              Pod: ({ replica }) => <span class="muted">{replica}</span>,
              From: ({ from }) => link(from),
              To: ({ to }) => link(to),
              Downtime: ({ mode }) =>
                mode === 'surge' ? 'none' : <span class="badge warn">stops first</span>,
              ...(report.moves && { Reason: ({ reason }: ListedMove) => reason }),
            }}
          />
          {scores?.(isScored)}
        </Card>
      )}
      <div class="columns">
        {curve}
        {blockers.length > 0 && (
          <Card title="Blockers" hint="What keeps nodes in use, the most expensive first.">
            <List
              initial={4}
              items={blockers.map((blocker) => (
                <>
                  <span class="badge">{blocker.cause}</span>{' '}
                  <strong>{`${counted(blocker.nodes.length, 'nodes')}, ${roughly(blocker.monthlyCost)} ${currency} a month`}</strong>
                  <p class="remedy">{blockerText(blocker, report)}</p>
                  <p class="muted">{someOf(subjectsOf(blocker), 80)}</p>
                </>
              ))}
            />
          </Card>
        )}
      </div>
      <div id="findings" class="columns" tabIndex={-1}>
        {findings.map(({ title, messages }) => (
          <Card key={title} title={title}>
            <List items={messages} />
          </Card>
        ))}
      </div>
    </>
  );
}
