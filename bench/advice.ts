/**
 * `npm run bench -- advice [FIRST_SEED] [COUNT]`: follows every option that a first screen advises, on inputs with mixed
 * features. Each line shows the option, and whether the plan does what the report said.
 */

import { report as reportOf } from '../client/library.ts';
import { screenAdvice, screenTop } from '../client/terminal/first-screen.ts';
import { StepsTable } from '../client/terminal/steps-table.ts';
import { signedMoney } from '../src/model/decimal.ts';
import type { Options } from '../src/model/options.ts';
import type { Plan } from '../src/model/plan.ts';
import type { Report } from '../src/planning/report/format.ts';
import { tightPacking } from '../src/planning/report/tight-packing.ts';
import { monthlyAmount } from '../src/planning/report/wording.ts';
import { mixedFeatures } from '../test/generate/mixed-features.ts';

const SEARCH = { workLimit: 200_000 };
const [first = 1, count = 30] = process.argv.slice(2).map(Number);

interface Advice {
  readonly flag: string;
  readonly options: Options;
  isKept(plan: Plan, after: Report): boolean;
}

const monthlyBill = (plan: Plan): number => Number(monthlyAmount(signedMoney(plan.bill.after)));
const warns = ({ warnings }: Plan, name: string): boolean =>
  warnings.some(({ code, cause = code }) => cause === name);

/** Only a workload without lasting room may leave a limit unprotected, and the plan must warn of it. */
function holdsWhereRoom(plan: Plan): boolean {
  const { workloads = [], unprotected = [] } = plan.holds ?? {};
  const lacksRoom = (key: string): boolean =>
    workloads.some(({ workload, room }) => workload === key && ['tight', 'none'].includes(room));
  return (
    workloads.length > 0 &&
    warns(plan, 'unprotected-limits') === unprotected.length > 0 &&
    unprotected.every(({ loose }) => loose.some(lacksRoom))
  );
}

function adviceOf(report: Report): Advice[] {
  const { fasterCalls, higherFloor, gradualMove, withRepair, keepLatency, moreMoves, steps } = report;
  const saves = (plan: Plan, saving: string | undefined): boolean =>
    Number(report.monthlyBill.before) - monthlyBill(plan) >= Number(saving) - 0.02;
  const offers = [fasterCalls, higherFloor, gradualMove, withRepair].filter((offer) => offer !== undefined);
  return [
    ...offers.map(
      ({ flags, options, monthlySaving, moves, limits, limitsMet }): Advice => ({
        flag: flags[0],
        options,
        isKept: (plan) =>
          saves(plan, monthlySaving) &&
          plan.objective.moves === moves &&
          plan.network?.missed.length === limits - limitsMet,
      }),
    ),
    {
      flag: '--keep-latency',
      options: { keepLatency: true },
      isKept: (plan) => saves(plan, keepLatency?.monthlySaving) && !warns(plan, 'slower-calls'),
    },
    {
      flag: '--hold-locations',
      options: { holdLocations: true },
      isKept: holdsWhereRoom,
    },
    {
      flag: '--headroom',
      options: { headroom: { cpu: '10%', memory: '10%' } },
      isKept: (_, { risks = [] }) => !risks.some(({ message }) => message === tightPacking()),
    },
    {
      flag: '--alpha',
      options: { objective: { kind: 'weighted', alpha: moreMoves?.flags.at(-1) } },
      isKept: (plan) => saves(plan, moreMoves?.monthlySaving),
    },
    {
      flag: '--allow-recreate',
      options: { allowRecreate: true },
      isKept: (plan) => saves(plan, steps.find(({ options }) => options.allowRecreate)?.monthlySaving),
    },
    {
      flag: '--reserve',
      options: { reserve: 'none' },
      isKept: (plan) => monthlyBill(plan) < monthlyBill(report.plan),
    },
  ];
}

const outcomes: string[] = [];
for (let seed = first; seed < first + count; seed++) {
  const { snapshot, options } = mixedFeatures(seed);
  const report = await reportOf(snapshot, { ...options, ...SEARCH });
  const top = screenTop(report, 80).map(({ text }) => text);
  const screen = [...top, ...new StepsTable(report, 80).end(report), ...screenAdvice(report, 80).flat()].join(
    '\n',
  );
  for (const flag of new Set(screen.match(/--[a-z-]+/g))) {
    const advice = adviceOf(report).find((each) => each.flag === flag);
    const after = advice && (await reportOf(snapshot, { ...options, ...SEARCH, ...advice.options }));
    const isKept = after && advice.isKept(after.plan, after);
    outcomes.push(`${flag} ${isKept ? 'works' : advice ? 'FAILS' : 'NOT TRIED'}`);
    console.log(`${seed} ${outcomes.at(-1)}${isKept ? '' : `\n${screen}`}`);
  }
}
for (const [outcome, { length }] of Map.groupBy(outcomes.sort(), String))
  console.log(`${outcome}: ${length}`);
