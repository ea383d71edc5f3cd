import type { ComponentChild, JSX } from 'preact';
import { openLevel } from '../../../src/model/options/objective.ts';
import type { Options } from '../../../src/model/options.ts';
import type { PlaceLevel } from '../../../src/model/snapshot/reserve.ts';
import { isReplicatedOnly } from '../../../src/model/snapshot/restarts.ts';
import { isAboutSlowCalls } from '../../../src/model/suggested-price.ts';
import { counted } from '../../../src/model/values/counted.ts';
import { sentence } from '../../../src/model/values/prose.ts';
import { crossings, policyAim, roundTripText } from '../../../src/planning/report/calls.ts';
import { downtimeText, sparedRestartsText } from '../../../src/planning/report/downtime.ts';
import { findingsOf, type RiskEntry, riskEntries } from '../../../src/planning/report/findings.ts';
import type { Step } from '../../../src/planning/report/format/steps.ts';
import type { Report, Risk } from '../../../src/planning/report/format.ts';
import { latencyObstacles, latencyRemedies } from '../../../src/planning/report/keep-latency.ts';
import { withLabels } from '../../../src/planning/report/page-phrases.ts';
import {
  gapInMoney,
  gatheringCaveat,
  idleCondition,
  marginCondition,
} from '../../../src/planning/report/proof-text.ts';
import { existingFaults } from '../../../src/planning/report/resilience.ts';
import { offeredRoom, roomOfferText } from '../../../src/planning/report/room.ts';
import { pricedStayingText } from '../../../src/planning/report/staying.ts';
import { usedUpText } from '../../../src/planning/report/used-up-pools.ts';
import { change, otherShares, statedResources } from '../../../src/planning/report/utilization-text.ts';
import { ADDED_TRAFFIC, assumptionsOf } from '../../../src/planning/report/wording.ts';
import { amount, gapOf, number } from '../ui/format.ts';
import { List, OfferButton, Stat } from '../ui/parts.tsx';
import { BeforeAfter } from './before-after.tsx';

/** Whoever approves a plan sees its risks without a click. */
const RISKS_BEFORE_APPROVAL = 15;

/** Plans again with a change. Undefined if the server would refuse that change. */
type Offer = (() => void) | undefined;

/** What only the live page has. */
export interface SummaryProps {
  /** True where an approval is the next step. */
  hidesNext?: boolean;
  /** True if the cluster has changed since the plan was made. */
  isOutdated?: boolean;
  /** What the plan risks on the cluster as it is now, if that has changed. */
  today?: { risks: { message: string }[]; outages: NonNullable<Report['resilience']['outages']> };
  /** True while the report lacks its further plans. */
  isLoading?: boolean;
  offerRoom?: (offer: NonNullable<Report['roomOffer']>) => Offer;
  /** For the options of a step, or of a remedy for slow calls. */
  offerOptions?: (options: Options & Step['options']) => Offer;
  offerOutageRoom?: (level: PlaceLevel, rents: boolean) => Offer;
  /** The button that plans with what a risk advises. */
  riskAction?: (risk: Risk, report: Report) => ComponentChild;
}

/** A risk opens to show its remedy and all its subjects. */
function riskItem({ message, detail }: RiskEntry): ComponentChild {
  if (detail === message) return message;
  return (
    <details>
      <summary>{message}</summary>
      {detail}
    </details>
  );
}

function Risks({ items, initial }: { items: ComponentChild[]; initial: number }): JSX.Element {
  if (items.length === 0) return <p class="muted">None found.</p>;
  return (
    <div class="notice">
      <List items={items} initial={initial} />
    </div>
  );
}

export function Summary({
  report,
  hidesNext,
  isOutdated,
  today,
  isLoading,
  offerRoom,
  offerOptions,
  riskAction,
}: SummaryProps & { report: Report }): JSX.Element {
  const { headline, plan, facts, next, roomOffer, reader } = report;
  const risks = riskEntries(report).map((risk) => {
    const action = riskAction?.(risk, report);
    return (
      <>
        {riskItem(risk)}
        {action && <div class="risk-action">{action}</div>}
      </>
    );
  });
  const assumptions = assumptionsOf(plan);
  const traffic = report.risks.findLastIndex(({ cause }) => cause === ADDED_TRAFFIC);
  const usedUp = usedUpText(plan);
  const faults = existingFaults(report);
  return (
    <section class="card summary" aria-label="Summary">
      <h2 class="headline">
        {isOutdated && 'When it was planned: '}
        {headline.replace(/ (?=%|→)/g, '\u00a0')}
      </h2>
      <Figures report={report} isOutdated={isOutdated} />
      <div class="risks">
        {today && (
          <>
            <h3>Risks today</h3>
            <Risks
              items={today.risks.map(({ message }) => withLabels(message))}
              initial={RISKS_BEFORE_APPROVAL}
            />
          </>
        )}
        <h3>{isOutdated ? 'Risks when it was planned' : 'Risks'}</h3>
        <Risks
          items={risks}
          initial={Math.max(hidesNext && !today ? RISKS_BEFORE_APPROVAL : 3, traffic + 1)}
        />
      </div>
      <BeforeAfter report={report} />
      <div class="notes">
        {report.staying && <p>{pricedStayingText(report)}.</p>}
        {latencyRemedies(report).map(({ text, action, options }) => (
          <p key={action} class="row">
            {sentence(text)}
            <OfferButton onClick={offerOptions?.(options)}>{action}</OfferButton>
          </p>
        ))}
        {latencyObstacles(report).map((text) => (
          <p key={text}>{sentence(text)}</p>
        ))}
        {isLoading &&
          (plan.slowsCalls || !!plan.network?.missed.length || plan.warnings.some(isAboutSlowCalls)) && (
            <p class="muted busy">Looking for a plan with faster calls…</p>
          )}
        {usedUp && <p class="muted">{sentence(usedUp)}</p>}
        {assumptions.length > 0 && (
          <p class="muted">
            {assumptions.map((text) => (reader === 'page' ? withLabels(text) : text)).join(' ')}
          </p>
        )}
        {faults.length > 0 && <p class="muted">Already wrong: {faults.join('; ')}.</p>}
        {roomOffer && (
          <p class="row">
            {reader === 'page' ? `A plan can make ${offeredRoom(roomOffer)}` : roomOfferText(report)}.
            <OfferButton onClick={offerRoom?.(roomOffer)}>Make room</OfferButton>
          </p>
        )}
        {!hidesNext && (
          <p>
            <strong>Next:</strong> {next.message}
            {next.command ? (
              <>
                : <code>{next.command}</code>
              </>
            ) : (
              '.'
            )}
          </p>
        )}
        <details>
          <summary>What was checked and proved</summary>
          <List items={facts} initial={facts.length} />
        </details>
        <p class="row">
          {findingsOf(report).map(({ title, messages }) => (
            <button
              key={title}
              type="button"
              class="link"
              onClick={() => document.getElementById('findings')?.focus()}
            >
              {title} ({messages.length})
            </button>
          ))}
        </p>
      </div>
    </section>
  );
}

function atStakeText(plan: Report['plan']): string {
  const atStake = gapInMoney(plan);
  const withinMargin = marginCondition(openLevel(plan.objective.levels));
  if (atStake) return `. The best plan${withinMargin} is ${atStake}`;
  return withinMargin && `. No plan${withinMargin} is better`;
}

function Figures({ report, isOutdated }: Pick<SummaryProps, 'isOutdated'> & { report: Report }): JSX.Element {
  const { plan, cluster, monthlySaving, monthlyBill, savedPercent, currency, isEstimated } = report;
  const { objective, downtime } = plan;
  const removed = report.nodesToRemove.length;
  const added = cluster.after.nodes - cluster.before.nodes + removed;
  const [resource, ...others] = [
    ...statedResources(report).map(({ name, field }) => ({
      resource: name,
      text: change(cluster, (side) => side[field]),
    })),
    ...otherShares(cluster),
  ];
  const costsMore = monthlySaving.startsWith('-');
  const label = `${costsMore ? 'Extra cost' : 'Saving'} per month${isOutdated ? ', when planned' : ''}`;
  return (
    <dl
      class={Number(monthlySaving) > 0 && !plan.violations?.length && !isOutdated ? 'stats saving' : 'stats'}
    >
      <Stat
        label={isEstimated ? `Estimated ${label.toLowerCase()}` : label}
        value={amount(monthlySaving.replace('-', ''), isEstimated)}
        unit={currency}
      >
        Bill:{' '}
        {[...new Set([monthlyBill.before, monthlyBill.after].map((bill) => amount(bill, isEstimated)))].join(
          ' → ',
        )}
        {Number(savedPercent) > 0 &&
          ` (${isEstimated ? Math.floor(Number(savedPercent)) || '<1' : savedPercent}\u00a0%\u00a0less)`}
      </Stat>
      {!policyAim(plan) && (
        <Stat label="Gap to the best plan" value={gapOf(plan)}>
          {plan.status === 'optimal' ? 'Proved optimal' : 'Not proved optimal'}
          {plan.stoppedBy === 'stopped' && ', because the search was stopped'}
          {atStakeText(plan)}
          {gatheringCaveat(plan)}
          {idleCondition(plan, report.reader)}
          {sparedRestartsText(plan)}
        </Stat>
      )}
      <Stat label="Nodes" value={change(cluster, ({ nodes }) => number(nodes))}>
        {removed} removed{added > 0 && `, ${added} added`}
      </Stat>
      {resource && (
        <Stat label={`Requested ${resource.resource}`} value={resource.text} unit="%">
          {others.map((each) => `${each.resource} ${each.text} %`).join(', ')}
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
        {objective.slots > 0 && `${counted(objective.slots, 'slots')}, `}
        {downtime > 0 ? (
          <strong class="warn">
            {counted(downtime, 'pods')} {isReplicatedOnly(plan.options) ? 'restarted' : 'with downtime'}
          </strong>
        ) : (
          downtimeText(plan, report.warnings)
        )}
      </Stat>
      <CallFigures plan={plan} />
    </dl>
  );
}

function CallFigures({ plan }: Pick<Report, 'plan'>): JSX.Element {
  const { slower = [], faster = [] } = plan.network ?? {};
  const [trip, [share, other]] = [roundTripText(plan), crossings(plan)];
  return (
    <>
      {trip && (
        <Stat label="Mean round trip" value={trip} unit="ms">
          {counted(slower.length, 'calls')} slower, {faster.length} faster
        </Stat>
      )}
      {share && (
        <Stat label={`Traffic between ${share.areas}`} value={share.percent} unit="%">
          {other && `Between ${other.areas} ${other.percent} %`}
        </Stat>
      )}
    </>
  );
}
