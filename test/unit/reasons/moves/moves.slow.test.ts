import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { toSnapshot } from '../../../../client/library.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { parseDocument } from '../../../../src/input/documents.ts';
import { recordAt } from '../../../../src/input/record.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import { money, signedMoney } from '../../../../src/model/decimal.ts';
import type { Options, ResolvedOptions } from '../../../../src/model/options.ts';
import type { Move, Plan } from '../../../../src/model/plan.ts';
import { type PlanRequest, readPlanRequest } from '../../../../src/model/read-request.ts';
import type { Report } from '../../../../src/planning/report/format.ts';
import { reportOn } from '../../../../src/planning/report/report.ts';
import type { ExplainedMove } from '../../../../src/reasons/moves/format.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { allFeatures } from '../../../generate/all-features.ts';
import { multiCloud } from '../../../generate/multi-cloud.ts';
import { roomRequest } from '../../../generate/room.ts';

const engine = createEngine(loadHighs);
const WORK = { workLimit: 20_000 };

function example(name: string, options: Options = {}): object {
  const document = recordAt(parseDocument(readFileSync(`examples/${name}`, 'utf8')));
  const isDump = 'items' in document;
  return { snapshot: isDump ? toSnapshot(document, { estimatePrices: true }).snapshot : document, options };
}

const seeds = (count: number): number[] => Array.from({ length: count }, (_, seed) => seed);
const crowded = {
  nodes: ['a', 'b'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 8 } })),
  workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { a: 4 } }],
};
const EXAMPLES = [
  ...['hand', 'paper', 'boutique', 'shop'].map((name) => example(`${name}/snapshot.json`)),
  example('nomad/snapshot.yaml'),
  recordAt(parseDocument(readFileSync('examples/multi-cloud/snapshot.yaml', 'utf8'))),
  ...['bill/egress.json', 'bill/dump.json', 'cluster/objects.json', 'usage/dump.json'].map((name) =>
    example(name),
  ),
  example('gpu/dump.json', { makeRoom: true }),
  example('multi-cloud/regions.yaml', { latencyIn: 'end' }),
];
const GENERATED_PLANS = 50;
const requests = [
  ...EXAMPLES,
  { snapshot: crowded, options: { rebalance: true } },
  ...seeds(180).map((seed) => allFeatures(seed, seed % 10 ? 'tiny' : 'larger')),
  ...seeds(12).map((seed) => roomRequest(seed)),
  ...seeds(4).map((seed) => ({ snapshot: multiCloud(seed), options: { communicationPrice: '0.001' } })),
].flatMap((body) => {
  const request = readPlanRequest(body);
  return 'errors' in request ? [] : request;
});

const reports: { request: PlanRequest; report: Report }[] = [];
for (const request of requests) {
  const { plan } = await solve(request.snapshot, { ...request.options, ...WORK }, engine, 'test');
  reports.push({ request, report: reportOn({ request, plan }) });
}

/** Whether the checker finds the stated loss in a plan that lacks the move. */
function isTrue({ snapshot }: PlanRequest, plan: Plan, move: ExplainedMove): boolean {
  const { options, reserve, room } = plan;
  const check = (keeps: (each: Move, slot: number) => boolean) =>
    checkPlan(snapshot, options as ResolvedOptions, {
      slots: plan.slots.map(({ moves }, i) => ({ moves: moves.filter((each) => keeps(each, i + 1)) })),
      ...(reserve && { reserve }),
      ...(room && { room }),
    });
  const whole = check(() => true);
  const without = check(
    ({ workload, replica }, slot) =>
      slot < move.slot || workload !== move.workload || replica !== move.replica,
  );
  type Result = typeof whole;
  const rises = (figure: (result: Result['recomputed']) => number | bigint): boolean =>
    figure(without.recomputed) > figure(whole.recomputed);
  const podsOnSource = ({ placement }: Result['recomputed']): number =>
    placement.reduce((sum, { nodes }) => sum + (nodes[move.from] ?? 0), 0);
  const breaks = (...rules: unknown[]): boolean =>
    without.violations.some(({ rule }) => rules.includes(rule)) &&
    !whole.violations.some(({ rule }) => rules.includes(rule));
  const isAboutSource = move.reasonSubject === move.from;
  switch (move.reasonCode) {
    case 'empties-node':
      return isAboutSource && podsOnSource(whole.recomputed) === 0 && rises(podsOnSource);
    case 'drains-node':
      return isAboutSource && rises(podsOnSource);
    case 'makes-room':
      return (
        plan.slots.some(({ moves }) =>
          moves.some(
            ({ workload, replica, to }) =>
              to === move.from && `${workload} ${replica}` === move.reasonSubject,
          ),
        ) &&
        without.violations.some(
          ({ rule, subject }) => rule.endsWith('capacity') && subject.startsWith(`${move.from} `),
        )
      );
    case 'makes-room-for-pending':
      return (
        breaks('room') &&
        (room?.places ?? []).some(
          ({ workload, node }) => workload === move.reasonSubject && node === move.from,
        )
      );
    case 'shortens-call':
      return move.reason.endsWith('limit')
        ? breaks('latency', 'path-latency') ||
            JSON.stringify(without.effects?.().network?.missed) !==
              JSON.stringify(whole.effects?.().network?.missed)
        : rises(({ communication }) => Number(communication?.after));
    case 'lowers-traffic':
      return rises(({ bill }) => money(bill.traffic?.after ?? 0));
    case 'spreads':
      return rises(({ objective }) =>
        Object.values(objective.faults ?? {}).reduce((sum, { after }) => sum + after, 0),
      );
    case 'repairs':
      return (without.recomputed.unmet ?? []).some(({ subject }) => subject === move.reasonSubject);
    case 'keeps-rule':
      return breaks(move.reasonSubject);
    case 'preference':
      return rises(({ objective }) => money(objective.preferences?.after ?? 0));
    default:
      return false;
  }
}

test('taking back a move shows its reason to be true', () => {
  expect(EXAMPLES.filter((body) => 'errors' in readPlanRequest(body))).toEqual([]);
  const moving = reports.filter(({ report }) => report.plan.slots.length > 0);
  expect(moving.length).toBeGreaterThan(EXAMPLES.length + GENERATED_PLANS);
  const untrue = moving.flatMap(({ request, report: { plan, moves = [] } }, i) => {
    expect(moves).toMatchObject(plan.slots.flatMap((slot) => slot.moves));
    return moves
      .filter((move) => !isTrue(request, plan, move))
      .map((move) => `plan ${i}, ${move.replica}: ${move.reason}`);
  });
  expect(untrue).toEqual([]);
  const codes = new Set(moving.flatMap(({ report }) => report.moves?.map(({ reasonCode }) => reasonCode)));
  expect([...codes]).toEqual(
    expect.arrayContaining([
      'empties-node',
      'makes-room',
      'makes-room-for-pending',
      'shortens-call',
      'spreads',
    ]),
  );
});

test('the parts by location add up to the bill and the saving', () => {
  for (const { report } of reports) {
    const { byLocation = [], monthlyBill, monthlySaving } = report;
    const sum = (amountOf: (part: (typeof byLocation)[number]) => string): bigint =>
      byLocation.reduce((total, part) => total + signedMoney(amountOf(part)), 0n);
    expect(sum((part) => part.monthlyBill.before)).toBe(signedMoney(monthlyBill.before));
    expect(sum((part) => part.monthlyBill.after)).toBe(signedMoney(monthlyBill.after));
    expect(sum((part) => part.monthlySaving)).toBe(signedMoney(monthlySaving));
  }
});
