import type { DeploymentSnapshot, Savings } from '../../../sdk/typescript/src/index.ts';
import { monthlyAmount } from '../../../src/planning/report/wording.ts';

/**
 * The monthly bill over time, in the latest snapshot's currency, and the times at which plans were applied.
 * A past day has the bill of its end. Snapshots are thinned, so they give only today, and the time before the first
 * daily bill. Servers up to 0.17 wrote none.
 * @param snapshots newest first. The first has a bill.
 */
export function billSeries(
  snapshots: readonly DeploymentSnapshot[],
  savings: Savings | undefined,
  now: number,
): { points: [time: number, bill: number][]; marks: number[] } {
  const [{ bill: last, confirmedAt }] = snapshots;
  const today = savings?.period?.to ?? '';
  const days = savings?.period?.days ?? [];
  const daily = days
    .filter(({ date, currency }) => date < today && currency === last?.currency)
    .map(({ date, perHour }): [number, number] => [Date.parse(date), Number(monthlyAmount(perHour))]);
  const firstDay = days[0]?.date ?? today;
  const uploads = snapshots
    .filter(({ createdAt }) => createdAt >= today || createdAt < firstDay)
    .filter(({ bill }) => bill?.currency === last?.currency)
    .map(({ createdAt, bill }): [number, number] => [Date.parse(createdAt), Number(bill?.monthly)])
    .reverse();
  const applied = (savings?.items ?? []).flatMap(({ steps }) => steps.map(({ at }) => Date.parse(at)));
  const end = Math.max(now, Date.parse(confirmedAt), ...applied);
  const points: [number, number][] = [...daily, ...uploads, [end, Number(last?.monthly)]];
  points.sort(([a], [b]) => a - b);
  return { points, marks: applied.filter((at) => at >= points[0][0]) };
}
