import type { JSX } from 'preact';
import { isReplicatedOnly } from '../../../src/model/options/restarts.ts';
import { counted } from '../../../src/model/values/counted.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import {
  change,
  findingsOf,
  formatAmount,
  requestedTitle,
  statedResources,
} from '../../../src/planning/report/wording.ts';
import { gapOf, number } from '../ui/format.ts';
import { Stat } from '../ui/parts.tsx';

export function Summary({ report }: { report: Report }): JSX.Element {
  const {
    headline,
    plan,
    cluster,
    monthlySaving,
    monthlyBill,
    savedPercent,
    currency,
    facts,
    caveats,
    next,
  } = report;
  const { objective, downtime } = plan;
  const removed = report.nodesToRemove.length;
  const added = cluster.after.nodes - cluster.before.nodes + removed;
  const [resource, memory] = statedResources(report);
  const costsMore = monthlySaving.startsWith('-');
  const label = costsMore ? 'Extra cost per month' : 'Saving per month';
  return (
    <section class="card stack" aria-label="Summary">
      <h2 class="headline">{headline}</h2>
      <dl class={Number(monthlySaving) > 0 && !plan.violations?.length ? 'stats saving' : 'stats'}>
        <Stat
          label={report.isEstimated ? `Estimated ${label.toLowerCase()}` : label}
          value={formatAmount(monthlySaving.replace('-', ''))}
          unit={currency}
        >
          {[...new Set([monthlyBill.before, monthlyBill.after].map((bill) => formatAmount(bill)))].join(
            ' → ',
          )}
          {Number(savedPercent) > 0 && ` (${savedPercent}\u00a0%\u00a0less)`}
        </Stat>
        <Stat label="Gap to the best plan" value={gapOf(plan)}>
          {plan.status === 'optimal' ? 'Proved optimal' : 'Not proved optimal'}
        </Stat>
        <Stat label="Nodes" value={change(cluster, ({ nodes }) => number(nodes))}>
          {removed} removed{added > 0 && `, ${added} added`}
        </Stat>
        {resource && (
          <Stat
            label={requestedTitle(resource)}
            value={change(cluster, (side) => side[resource.field])}
            unit="%"
          >
            {memory && `Memory ${change(cluster, (side) => side[memory.field])} %`}
          </Stat>
        )}
        {(cluster.before.gpus ?? cluster.after.gpus) && (
          <Stat
            label="Idle GPUs"
            value={change(cluster, ({ gpus }) => number(gpus ? Math.floor(gpus.total - gpus.used) : 0))}
          >
            of {change(cluster, ({ gpus }) => number(gpus?.total ?? 0))}
          </Stat>
        )}
        <Stat label="Moves" value={number(objective.moves)}>
          {counted(objective.slots, 'slots')},{' '}
          {downtime > 0 ? (
            <strong class="warn">
              {counted(downtime, 'pods')} {isReplicatedOnly(plan.options) ? 'restarted' : 'with downtime'}
            </strong>
          ) : (
            'no downtime'
          )}
        </Stat>
      </dl>
      <p class="muted facts">
        {facts.join(' ')}
        {findingsOf(report).map(({ title, messages }) => (
          <button
            key={title}
            type="button"
            class="link warn"
            onClick={() => document.getElementById('findings')?.focus()}
          >
            {title} ({messages.length})
          </button>
        ))}
      </p>
      {caveats.map((text) => (
        <p key={text} class="notice">
          {text}
        </p>
      ))}
      <p>
        <strong>Next:</strong> {next.message}: <code>{next.command}</code>
      </p>
    </section>
  );
}
