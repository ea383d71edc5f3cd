import type { JSX } from 'preact';
import type { Savings } from '../../../sdk/typescript/src/index.ts';
import { counted } from '../../../src/model/values/counted.ts';
import { sentence } from '../../../src/model/values/prose.ts';
import { monthlyAmount } from '../../../src/planning/report/wording.ts';
import { amount, dateTime } from '../ui/format.ts';
import { Card, Stat } from '../ui/parts.tsx';

export function perMonth(perHour: string | number, isEstimated: boolean): string {
  return amount(monthlyAmount(String(perHour)), isEstimated);
}

const TITLE = 'Change in the bill';

export function Realized({
  savings: { realized, unknownSaving },
  isEstimated,
}: {
  savings: Savings;
  isEstimated: boolean;
}): JSX.Element | null {
  const reason = unknownSaving && <p class="muted">{sentence(unknownSaving.message)}</p>;
  if (!realized) return reason ? <Card title={TITLE}>{reason}</Card> : null;
  const { currency, since, billBefore, billNow, compared, perHour, total } = realized;
  const { before = billBefore, after = billNow, days = 0 } = compared ?? {};
  return (
    <Card title={TITLE} hint="From the snapshots since the first run, whatever caused the change.">
      <dl class={Number(perHour) > 0 ? 'stats saving' : 'stats'}>
        <Stat
          label="Realized per month"
          value={perHour === undefined ? 'unknown' : perMonth(perHour, isEstimated)}
          unit={currency}
        >
          {perHour !== undefined && `${perMonth(before, isEstimated)} → ${perMonth(after, isEstimated)}`}
          {days > 0 && `, the mean of ${counted(days, 'whole days')}`}
        </Stat>
        <Stat label="Realized so far" value={amount(total, isEstimated)} unit={currency}>
          since {dateTime(since)}
        </Stat>
      </dl>
      {reason}
      {Number(perHour) <= 0 && (
        <p class="muted">
          An emptied node is billed until you or an autoscaler remove it. Its saving shows once a snapshot
          lacks that node.
        </p>
      )}
    </Card>
  );
}
