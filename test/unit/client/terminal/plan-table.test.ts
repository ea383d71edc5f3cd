import { describe, expect, test } from 'vitest';
import { planDetails } from '../../../../client/terminal/plan-table.ts';
import { loadHighs } from '../../../../server/highs.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { details } from '../../../../src/planning/report/wording.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { planOf } from '../../solver/planned.ts';

const snapshot: Snapshot = {
  nodes: [
    { name: 'n1', pricePerHour: 10, allocatable: { cpu: 4 } },
    { name: 'n2', pricePerHour: 1, allocatable: { cpu: 4 } },
    { name: 'n3', pricePerHour: 1, allocatable: { cpu: 4 } },
    { name: 'n4', allocatable: { cpu: 4 } },
  ],
  workloads: [
    { name: 'A', requests: { cpu: 3 }, replicas: { n1: 1 } },
    { name: 'B', requests: { cpu: 2 }, replicas: { n2: 1 } },
    { name: 'D', requests: { cpu: 2 }, replicas: { n3: 1 }, movable: false },
  ],
  calls: [{ from: 'B', to: 'D', maxLatencyMicroseconds: 5 }],
  latency: { pairs: [{ from: 'n2', to: 'n3', microseconds: 7 }] },
};
const options = { objective: { kind: 'weighted', alpha: '0.04' }, workLimit: 1_000_000 } as const;
const plan = await planOf(snapshot, { ...options, strategy: 'ilp' }, createEngine(loadHighs));

test('a plan is shown with its status, options, slots and remarks', () => {
  expect(planDetails({ ...plan, work: 1234, binding: [] })).toBe(`\
Solver    proved optimal (ilp, 1234 work units)
Options   minimize price + 0.04 x (moves + slots); at most 2 moves in 2 slots; latency in slots

Slot  Workload   Replica  From  To  Mode
----  ---------  -------  ----  --  -----
1     default/B  B-0      n2    n3  surge
2     default/A  A-0      n1    n2  surge

Already empty, can be removed without a move:
  n4  unknown price

Rules already broken:
  default/B -> default/D exceeds its latency limit by 2 µs

Warnings:
  default/B -> default/D has a latency limit, but these latencies are unknown, so no move may depend on them: n1 -> n2, n1 -> n3, n1 -> n4 and 7 more.
  The price of node n4 is unknown: emptying it saves nothing, and no replica moves to it while it is empty.
  The strategy ilp starts from the heuristic or a short run of auto. The integer program proved that start optimal.
  Afterwards, losing any one of 2 nodes (n2 and 1 more) leaves pods Pending, unlike today. To keep room for that, set reserve to node-loss.
  A rollout of default/B can break 1 latency limit. Use --hold-locations to prevent this with node affinities, which may lower the saving.
`);
});

test('pending replicas that would fit are shown', () => {
  const lines =
    'Pending workloads that would fit after the plan (one replica, each checked separately):\n  default/p on n2\n';
  expect(planDetails({ ...plan, wouldFit: [{ workload: 'default/p', node: 'n2' }] })).toContain(lines);
  expect(planDetails({ ...plan, wouldFit: [] })).not.toContain('Pending workloads');
});

test("a policy's unreached moves are shown with the rule that blocks them", async () => {
  const calls = [{ from: 'A', to: 'B', stress: 1_000_000 }];
  const latency = { pairs: [{ from: 'n1', to: 'n2', microseconds: 1000 }] };
  const nodes = snapshot.nodes.slice(0, 2);
  const workloads = snapshot.workloads.slice(0, 2);
  const full = details(await planOf({ nodes, workloads, calls, latency }, { strategy: 'hybrid' }));
  expect(full).toContainEqual(['Traffic', 'communication cost (rate × round trip) 1000 before, 1000 after']);
  const target = [{ workload: 'A', nodes: { n2: 1 } }];
  const table = planDetails(await planOf({ nodes, workloads }, { strategy: 'target', target }));
  expect(table).toMatch(
    /\nMoves that could not be scheduled:\n {2}1 replica of default\/A stays on n1 .* \(transient-capacity\)\n/,
  );
  const [A, B] = workloads;
  const fitting = [{ ...A, requests: { cpu: 2 } }, B];
  const moved = details(await planOf({ nodes, workloads: fitting, calls, latency }, { strategy: 'hybrid' }));
  expect(moved).toContainEqual(['Traffic', 'communication cost (rate × round trip) 1000 before, 0 after']);
});

test('a plan without moves shows no slots', async () => {
  const table = planDetails(await planOf(snapshot, { strategy: 'heuristic' }));
  expect(table).toMatch(/^Solver /);
  expect(table).not.toContain('Slot ');
});

describe('the status', () => {
  const statusOf = (changed: Partial<Plan>) =>
    /^Solver {4}(.*)$/m.exec(
      planDetails({ ...plan, work: 1, strategy: 'ilp', binding: [], ...changed }),
    )?.[1];
  const levels = (...gaps: string[]): Plan['objective'] => ({
    ...plan.objective,
    levels: gaps.map((gap, i) => ({
      name: gaps.length === 1 ? 'weighted' : (['price', 'moves', 'slots'] as const)[i],
      value: '1',
      bound: '1',
      gap,
    })),
  });

  test('rounds a gap up to a tenth of a percent', () => {
    const feasible = { status: 'feasible', stoppedBy: 'strategy-end' } as const;
    const shown = (gap: string) => statusOf({ ...feasible, objective: levels(gap) });
    expect(shown('0.031')).toBe('feasible, gap 3.1 %, the strategy finished (ilp, 1 work unit)');
    expect(shown('0.030001')).toBe('feasible, gap 3.1 %, the strategy finished (ilp, 1 work unit)');
    expect(shown('0.000001')).toBe('feasible, gap 0.1 %, the strategy finished (ilp, 1 work unit)');
    expect(shown('1')).toBe('feasible, gap 100 %, the strategy finished (ilp, 1 work unit)');
  });

  test('names the levels of a lexicographic objective, and the work limit', () => {
    const objective = levels('0', '0.5', '1');
    expect(statusOf({ status: 'feasible', stoppedBy: 'work-limit', objective })).toBe(
      'feasible, price gap 0 %, moves gap 50 %, slots gap 100 %, the work limit was reached (ilp, 1 work unit)',
    );
  });

  test('names the options that an optimum may depend on', () => {
    expect(statusOf({ binding: ['latencyIn', 'maxSlots'] })).toBe(
      'proved optimal, limited by latencyIn, maxSlots (ilp, 1 work unit)',
    );
  });
});

test('with a saving curve the parts of the plan are listed', async () => {
  const curved = await planOf(snapshot, { ...options, strategy: 'exact', savingCurve: true });
  expect(planDetails(curved)).toContain(`
Partial plans:
Moves  Slots  USD/h after
-----  -----  -----------
0      0      12
2      2      2

`);
});
