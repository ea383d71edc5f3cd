/** Each figure of a report is that of the plan with the flags that it names. */
import { DEFAULT_WORK_LIMIT } from '../../../src/model/options.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { FigureLimit } from '../../../src/planning/report/format/resilience.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { type Asked, Refusal, type Routes } from './routes.ts';

const HOURS_PER_MONTH = 730;
/** A figure may differ from its plan by this share of today's bill. */
const TOLERANCE = 0.01;

interface Figure {
  readonly flags: readonly string[];
  /** The monthly bill that the report promises for these flags. */
  readonly bill?: number | undefined;
  /** Set if the plan may be cheaper than that. */
  readonly limit?: FigureLimit | undefined;
  /** Whether it must lower the bill. */
  readonly saves?: boolean;
  readonly reserve?: object;
}

function figuresIn(report: Report, { options }: Asked): Figure[] {
  const { resilience, monthlyBill, moreMoves, roomOffer } = report;
  const [today, usual] = [Number(monthlyBill.before), monthlyOf(report.plan)];
  const offers = [
    report.keepLatency,
    report.fasterCalls,
    report.higherFloor,
    report.gradualMove,
    report.withRepair,
  ];
  const stated = options.reserve === 'none' ? {} : options.reserve;
  return [
    ...report.steps
      .slice(1)
      .filter(({ status }) => status === 'saves')
      .map(({ flags, monthlyCost, isLowerBound }) => ({
        flags,
        bill: Number(monthlyCost),
        saves: true,
        limit: isLowerBound ? ('at-least' as const) : undefined,
      })),
    ...offers.flatMap((offer) =>
      offer ? { flags: offer.flags, bill: today - Number(offer.monthlySaving) } : [],
    ),
    ...(moreMoves
      ? [
          {
            flags: moreMoves.flags,
            bill: today - Number(moreMoves.monthlySaving),
            limit: 'at-least' as const,
          },
        ]
      : []),
    ...(roomOffer ? [{ flags: roomOffer.flags }] : []),
    ...(Number(resilience.monthlyCost) > 0
      ? [
          {
            flags: ['--reserve', 'none'],
            bill: usual - Number(resilience.monthlyCost),
            limit: resilience.limit,
          },
        ]
      : []),
    ...(resilience.outages ?? [])
      .filter(({ monthlyCost }) => Number(monthlyCost) > 0)
      .map(({ level, monthlyCost, limit }) => ({
        flags: [],
        reserve: { ...stated, [`${level}Loss`]: true },
        bill: usual + Number(monthlyCost),
        limit,
      })),
  ];
}

function monthlyOf({ bill }: Plan): number {
  return HOURS_PER_MONTH * Number(bill.after);
}

/** @returns a sentence for each figure that its plan does not deliver */
export async function wrongFigures(routes: Routes, given: Asked): Promise<string[]> {
  // The budgets of a report's searches follow from the usual work limit.
  const request = { ...given, options: { ...given.options, workLimit: DEFAULT_WORK_LIMIT } };
  const report = await routes.command<Report>(request, '-o', 'report').catch(async (error) => {
    const hasPlan = await routes.command(request, '--json').then(Boolean, () => false);
    if (hasPlan || !(error instanceof Refusal)) throw error;
  });
  if (!report) return [];
  const tolerance = TOLERANCE * Number(report.monthlyBill.before);
  const faults: string[] = [];
  for (const { flags, bill, limit, saves, reserve } of figuresIn(report, request)) {
    const asked = reserve ? { ...request, options: { ...request.options, reserve } } : request;
    const plan = await routes.command<Plan>(asked, ...flags, '--json');
    const excess = monthlyOf(plan) - (bill ?? monthlyOf(plan));
    const name = reserve ? JSON.stringify(reserve) : flags.join(' ');
    if (excess > tolerance || (!limit && -excess > tolerance))
      faults.push(`${name} gives a bill of ${monthlyOf(plan).toFixed(2)}, and not ${bill?.toFixed(2)}`);
    if (saves && monthlyOf(plan) >= monthlyOf(report.plan)) faults.push(`${name} saves nothing`);
    const addsGoal = flags.includes('--repair') || flags.includes('--make-room');
    if (!addsGoal && (plan.unmet?.length ?? 0) > (report.plan.unmet?.length ?? 0))
      faults.push(`${name} meets fewer goals`);
  }
  return faults;
}
