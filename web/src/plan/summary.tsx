import type { JSX } from 'preact';
import type { Report } from '../../../client/report/report.ts';
import { perMonth } from '../../../client/report/wording.ts';
import { counted } from '../../../src/model/values/counted.ts';
import { gapOf, number } from '../ui/format.ts';
import { Stat } from '../ui/parts.tsx';

export function Summary({
  report: { plan, nodes, isPriced, facts, caveats, findings },
}: {
  report: Report;
}): JSX.Element {
  const { cost, objective, downtime } = plan;
  const [kept, removed, added] = ['kept', 'removed', 'added'].map(
    (kind) => nodes.filter(({ outcome }) => outcome === kind).length,
  );
  const isDearer = cost.saved.startsWith('-');
  const label = isDearer ? 'Extra cost per month' : 'Saving per month';
  return (
    <section class="card stack" aria-label="Summary">
      <dl class={Number(cost.saved) > 0 && !plan.violations?.length ? 'stats saving' : 'stats'}>
        <Stat
          label={plan.assumptions?.estimatedPrices ? `Estimated ${label.toLowerCase()}` : label}
          value={perMonth(cost.saved.replace('-', ''))}
          unit={cost.currency}
        >
          {perMonth(cost.before)} → {perMonth(cost.after)}
          {isPriced && !isDearer && ` (${cost.savedPercent}\u00a0%\u00a0less)`}
        </Stat>
        <Stat label="Gap to the best plan" value={gapOf(plan)}>
          {plan.status === 'optimal' ? 'Proved optimal' : 'Not proved optimal'}
        </Stat>
        <Stat label="Nodes" value={`${number(kept + removed)} → ${number(kept + added)}`}>
          {removed} removed{added > 0 && `, ${added} added`}
        </Stat>
        <Stat label="Moves" value={number(objective.moves)}>
          {counted(objective.slots, 'slots')},{' '}
          {downtime > 0 ? (
            <strong class="warn">{counted(downtime, 'pods')} with downtime</strong>
          ) : (
            'no downtime'
          )}
        </Stat>
      </dl>
      <p class="muted facts">
        {facts.join(' ')}
        {findings.map(({ title, messages }) => (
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
    </section>
  );
}
