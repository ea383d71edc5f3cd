import type { ComponentChildren, JSX } from 'preact';
import type { Step } from '../../../src/planning/report/format/steps.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { shownGap } from '../../../src/planning/report/proof-text.ts';
import { stepsFor } from '../../../src/planning/report/reader.ts';
import { settingNames } from '../../../src/planning/report/setting-names.ts';
import {
  addedBy,
  conditionText,
  fruitlessText,
  ladderTitle,
} from '../../../src/planning/report/step-text.ts';
import { percent, requestChangeText, roughly } from '../../../src/planning/report/wording.ts';
import type { RequestChange } from '../../../src/planning/right-sizing/request-change.ts';
import { Card, List, OfferButton } from '../ui/parts.tsx';
import type { SummaryProps } from './summary.tsx';

/** The controls that only the live page has. */
export interface StepsProps {
  isLoading?: boolean;
  /** The finished steps, while the report lacks the further ones. */
  soFar?: Step[];
  status?: ComponentChildren;
}

/** One bar for each step: today's bill, split into what is left and what is saved. */
export function Steps({
  report,
  offerOptions,
  isLoading,
  soFar,
  status,
}: StepsProps & Pick<SummaryProps, 'offerOptions'> & { report: Report }): JSX.Element | null {
  const { steps, currency, monthlyBill, reader } = report;
  const [first, ...further] = soFar ? stepsFor(reader, soFar) : steps;
  if (further.length === 0 && !status) return null;
  const unplanned = further.filter((step) => step.status === 'needs-data');
  const today = Number(monthlyBill.before);
  const row = (step: Step): JSX.Element => {
    const { id, title, monthlyCost = '0', monthlySaving = '0', risk, requires, flags } = step;
    // The patches of a step that this plan includes belong to this plan.
    const { changes } =
      step === first ? (further.find((each) => each.status === 'included' && each.changes) ?? step) : step;
    const adds = addedBy([first, ...further], step);
    const share = today > 0 ? Math.min(100, (100 * Number(monthlyCost)) / today) : 100;
    return (
      <li key={id}>
        <strong>{step === first ? 'This plan' : ladderTitle(step, report)}</strong>
        <div class="amounts">
          <i class="cost" style={`--cost:${share}%`} />
          <span>
            <strong class={Number(monthlySaving) > 0 ? 'good' : ''}>
              {savingText(monthlySaving, currency)}
            </strong>
            {step.isLowerBound && ' at least'}
            {adds && `, ${roughly(adds)} more than ${step.standsAlone ? 'this plan' : 'the step before'}`},
            for a bill of {roughly(monthlyCost)}; gap {percent(shownGap(step))}
          </span>
          {step !== first && (
            <span class="muted">
              {risk} {requires} {reader !== 'page' && <code>{settingNames(reader, ...flags)}</code>}
            </span>
          )}
          {step === first && requires && <span class="muted">{requires}</span>}
          <Condition step={step} included={step === first ? further : undefined} />
          {changes && <RequestChanges changes={changes} />}
        </div>
        {step !== first && (
          <OfferButton label={`Plan this step: ${title}`} onClick={offerOptions?.(step.options)}>
            Plan this step
          </OfferButton>
        )}
      </li>
    );
  };
  return (
    <Card
      title="What else could be saved"
      hint="Each step is a checked plan. One with a plus includes those above it."
    >
      <ol class="steps">{[first, ...further.filter((step) => step.status === 'saves')].map(row)}</ol>
      {isLoading && (
        <p role="status" class="muted busy">
          Trying further steps…
        </p>
      )}
      {status}
      {fruitlessText(further, reader).map((text) => (
        <p key={text} class="muted">
          {text}.
        </p>
      ))}
      {unplanned.length > 0 && (
        <details>
          <summary>Steps that need more data ({unplanned.length})</summary>
          <List
            initial={unplanned.length}
            items={unplanned.map(
              ({ title, requires, notes = [] }) => `${title}: ${[requires, ...notes].join(' ')}`,
            )}
          />
        </details>
      )}
    </Card>
  );
}

/** @param included for the report's own plan: the further steps, some of which it includes */
function Condition({ step, included }: { step: Step; included?: Step[] }): JSX.Element | null {
  const text = conditionText(included?.find((each) => each.status === 'included' && each.condition) ?? step);
  return text ? <span class="warn">{text}</span> : null;
}

function RequestChanges({ changes }: { changes: readonly RequestChange[] }): JSX.Element {
  return (
    <details>
      <summary>Requests to lower ({changes.length})</summary>
      {changes.map((change) => (
        <p key={change.patch}>{requestChangeText(change)}</p>
      ))}
      <pre>{changes.map(({ patch }) => patch).join('')}</pre>
    </details>
  );
}

function savingText(monthlySaving: string, currency: string): string {
  return monthlySaving.startsWith('-')
    ? `Costs ${roughly(monthlySaving.slice(1))} ${currency} a month more`
    : `Saves ${roughly(monthlySaving)} ${currency} a month`;
}
