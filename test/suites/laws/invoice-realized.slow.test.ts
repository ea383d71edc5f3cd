/**
 * The realized saving against an independent invoice, read at a random hour. The draws have runs on the first day, runs
 * on every day, estimated prices in busy hours and an upload in another currency. RESTOW_SEED and RESTOW_DRAWS choose
 * others.
 */
import { afterAll, expect, test, vi } from 'vitest';
import type { Plan } from '../../../src/model/plan.ts';
import { random } from '../../generate/random.ts';
import { costOfHour } from './invoice-meter.ts';
import { changed, cloudAt, drawSite, isBusy, type Site, uploadAt } from './invoice-month.ts';
import { startRoutes } from './routes.ts';

const START = Date.parse('2027-03-01');
const FIRST_SEED = Number(process.env['RESTOW_SEED'] ?? 1);
const DRAWS = Number(process.env['RESTOW_DRAWS'] ?? (process.env['RESTOW_LONG'] ? 100 : 3));

const { ask } = await startRoutes();
afterAll(() => vi.useRealTimers());

type Answer = ReturnType<typeof JSON.parse>;

const dayOf = (hour: number): number => Math.floor(hour / 24);
const dateOf = (day: number): string => new Date(START + day * 86_400_000).toISOString().slice(0, 10);
const range = (from: number, to: number): number[] =>
  Array.from({ length: Math.max(0, to - from) }, (_, i) => from + i);

function drawCalendar(seed: number) {
  const draw = random(seed);
  const site: Site = { ...drawSite(draw), reserve: { zoneLoss: false } };
  const first = 24 * (draw.chance(0.3) ? 0 : draw.int(1, 3)) + draw.int(1, 23);
  const read = first + draw.int(1, 7 * 24);
  const isDaily = draw.chance(0.4);
  const runs = range(first, read).filter((hour) => hour === first || (isDaily && (hour - first) % 24 === 0));
  const from = draw.int(0, dayOf(read));
  const estimatedDays = draw.chance(0.4) ? range(from, from + draw.int(1, 4)) : [];
  return { site, runs, read, estimatedDays, inEuros: draw.chance(0.4) ? draw.int(1, read) : -1 };
}

/** A new service on a machine of its own, which gives a run something to do. */
function withStray(site: Site, name: string): Site {
  const { machines, services } = site.base;
  const base = {
    ...site.base,
    machines: [...machines, { ...machines[0], name, pricePerHour: 0.9 }],
    services: [...services, { name, millicores: 50, pods: [name] }],
  };
  return { ...site, base };
}

async function afterRun(path: string, site: Site, run: number): Promise<Site> {
  const ofPlan = `${path}/plans/${(await ask<Answer>(`${path}/plans`, { options: { workLimit: 2_000 } })).id}`;
  const { plan } = await ask<{ plan: Plan }>(ofPlan);
  const { coverage } = await ask<Answer>(`${ofPlan}/review`);
  await ask(`${ofPlan}/approve`, {});
  const { claim } = await ask<Answer>(`${ofPlan}/claims`, { seconds: 60 });
  await ask(`${ofPlan}/claims/${claim.number}/end`, { result: 'applied' });
  const removed = [...coverage.nodesToEmpty, ...plan.returnable.map(({ node }) => node)];
  return changed(
    site,
    { moves: plan.slots.flatMap(({ moves }) => moves), added: coverage.nodesToAdd, removed },
    run,
  );
}

/** Uploads and runs up to the hour of the reading. @returns the invoice of each day */
async function live(path: string, calendar: ReturnType<typeof drawCalendar>): Promise<number[]> {
  const { runs, read, estimatedDays, inEuros } = calendar;
  let { site } = calendar;
  const invoice = range(0, dayOf(read) + 1).map(() => 0);
  const isEstimated = (hour: number): boolean => estimatedDays.includes(dayOf(hour)) && isBusy(site, hour);
  const upload = (hour: number, more = {}) => {
    const estimates = isEstimated(hour) && { prices: [], estimatePrices: true };
    return ask(`${path}/snapshot`, { ...uploadAt(site, hour), ...estimates, ...more }, 'PUT');
  };
  for (const hour of range(0, read)) {
    vi.setSystemTime(START + hour * 3_600_000);
    const hasChanged =
      isBusy(site, hour) !== isBusy(site, hour - 1) || isEstimated(hour) !== isEstimated(hour - 1);
    if (runs.includes(hour) && hour > runs[0]) site = withStray(site, `stray-${hour}`);
    if (hour === 0 || hasChanged || runs.includes(hour)) await upload(hour);
    if (runs.includes(hour)) {
      site = await afterRun(path, site, hour);
      await upload(hour);
    }
    if (hour === inEuros && !isEstimated(hour)) {
      await upload(hour, { currency: 'EUR' });
      vi.setSystemTime(START + (hour + 0.1) * 3_600_000);
      await upload(hour);
    }
    invoice[dayOf(hour)] += costOfHour(cloudAt(site, hour));
  }
  vi.setSystemTime(START + (read - 0.5) * 3_600_000);
  return invoice;
}

function expectNear(stated: unknown, invoiced: number, what: string): void {
  expect(Math.abs(Number(stated) - invoiced), `${what}: ${stated} for ${invoiced}`).toBeLessThanOrEqual(
    Math.max(0.001, 0.05 * Math.abs(invoiced)),
  );
}

async function expectTrueOrAbsent(seed: number): Promise<void> {
  const calendar = drawCalendar(seed);
  const { site, runs, read, estimatedDays, inEuros } = calendar;
  const path = `/deployments/realized-${seed}`;
  vi.useFakeTimers({ toFake: ['Date'] });
  const invoice = await live(path, calendar);
  const untouched = range(0, 24).reduce((sum, hour) => sum + costOfHour(cloudAt(site, hour)), 0);
  const savedOn = (days: number[]): number => days.reduce((sum, day) => sum + untouched - invoice[day], 0);
  const today = dayOf(read - 1);
  const comparable = (from: number, to: number): number[] =>
    range(from, to).filter((day) => !estimatedDays.includes(day) && day !== dayOf(inEuros));
  const [first, last] = [runs[0], runs[runs.length - 1]].map(dayOf);
  const query = today > first + 1 ? `?from=${dateOf(first + 1)}&to=${dateOf(today - 1)}` : '';
  const { realized, unknownSaving, period } = await ask<Answer>(`${path}/savings${query}`);

  const sinceLast = comparable(last + 1, today);
  if (comparable(0, first).length > 0 && sinceLast.length > 0) expect(realized?.perHour).toBeDefined();
  expect(unknownSaving === undefined).toBe(realized?.perHour !== undefined);
  if (realized?.perHour && realized.compared.days > 0) {
    const all = sinceLast.length > 0 ? sinceLast : comparable(first + 1, today);
    // A later run at prices of another source sets the baseline anew, and the days up to it drop out.
    const mayBeRebased = runs.slice(1).some((hour) => estimatedDays.includes(dayOf(hour)));
    const days = mayBeRebased ? all.slice(-realized.compared.days) : all;
    expect(realized.compared.days).toBe(days.length);
    expectNear(realized.perHour, savedOn(days) / (24 * days.length), 'the rate');
  }
  if (period?.realized === undefined) return;
  const compared = range(first + 1, today).filter((_, i) => !period.days[i].isUncompared);
  expectNear(period.realized, savedOn(compared), 'the days since the first run');
}

for (let seed = FIRST_SEED; seed < FIRST_SEED + DRAWS; seed++)
  test(`the realized saving of seed ${seed} is true or absent`, { timeout: 600_000 }, () =>
    expectTrueOrAbsent(seed),
  );
