/**
 * `goalMet` and the headline agree with a replay of the plan's moves and places, which shares no code with them.
 * RESTOW_SEED and RESTOW_DRAWS choose other requests.
 */
import { expect, test } from 'vitest';
import { check, report } from '../../../client/library.ts';
import type { Options } from '../../../src/model/options.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { random } from '../../generate/random.ts';

const FIRST_SEED = Number(process.env['RESTOW_SEED'] ?? 1);
const DRAWS = Number(process.env['RESTOW_DRAWS'] ?? (process.env['RESTOW_LONG'] ? 200 : 28));
const GOALS = ['drain', 'evacuate', 'repair', 'target', 'room', 'growth', 'room after a drain'] as const;
const CPU = 6;

function draw(seed: number) {
  const { int, pick, chance } = random(seed);
  const goal = GOALS[seed % GOALS.length];
  const nodes = Array.from({ length: int(3, 4) }, (_, n) => ({
    name: `n${n}`,
    location: 'x',
    pricePerHour: int(1, 3) / 10,
    allocatable: { cpu: CPU },
    labels: { disk: n === 0 ? 'hdd' : 'ssd' },
  }));
  const free = nodes.map(() => CPU + (goal === 'repair' ? int(0, 1) : 0));
  const workloads = Array.from({ length: int(3, 6) }, (_, w) => {
    const cpu = int(1, 3);
    const replicas: Record<string, number> = {};
    for (const n of [w % nodes.length, int(0, nodes.length - 1)].slice(0, int(1, 2))) {
      if (free[n] < cpu) continue;
      free[n] -= cpu;
      replicas[`n${n}`] = (replicas[`n${n}`] ?? 0) + 1;
    }
    return {
      ...{ name: `w${w}`, requests: { cpu }, replicas, movable: chance(goal === 'repair' ? 0.6 : 0.8) },
      pending: goal !== 'growth' && chance(0.4) ? int(1, 3) : 0,
      nodeSelector: chance(goal === 'repair' ? 0.6 : 0.1) ? { disk: 'ssd' } : ({} as Record<string, string>),
    };
  });
  const target = workloads.slice(0, 2).map(({ name, replicas }) => ({
    workload: name,
    nodes: { [pick(nodes).name]: Object.values(replicas).reduce((a, b) => a + b, 0) },
  }));
  const options: Options = {
    drain: { drain: { nodes: ['n0'] } },
    evacuate: { evacuate: { nodes: ['n1'] } },
    repair: { repair: true },
    target: { strategy: 'target' as const, target },
    room: { makeRoom: true },
    growth: {},
    'room after a drain': { makeRoom: true, drain: { nodes: ['n0'] } },
  }[goal];
  return {
    goal,
    snapshot: { nodes, workloads },
    options: { ...options, keepSpread: false, workLimit: 3_000 },
  };
}

function isMetInReplay(
  { goal, snapshot: { nodes, workloads }, options }: ReturnType<typeof draw>,
  plan: Plan,
) {
  const pods = workloads.flatMap((workload) =>
    Object.entries(workload.replicas).flatMap(([node, count]) =>
      Array.from({ length: count }, () => ({ workload, node })),
    ),
  );
  for (const { workload, from, to } of plan.slots.flatMap(({ moves }) => moves)) {
    const pod = pods.find((each) => `default/${each.workload.name}` === workload && each.node === from);
    Object.assign(pod as object, { node: to });
  }
  const on = (node: string) => pods.filter((pod) => pod.node === node);
  const placed = (name: string) =>
    plan.room?.places.filter(({ workload }) => workload === `default/${name}`).length;
  const allStart = workloads.every(({ name, pending }) => (placed(name) ?? 0) === pending);
  switch (goal) {
    case 'drain':
      return on('n0').length === 0;
    case 'evacuate':
      return on('n1').length === 0;
    case 'repair':
      return (
        nodes.every(({ name }) => on(name).reduce((sum, pod) => sum + pod.workload.requests.cpu, 0) <= CPU) &&
        on('n0').every(({ workload }) => !workload.nodeSelector['disk'])
      );
    case 'target':
      return options.target?.every(({ workload, nodes: wanted }) =>
        pods.every((pod) => pod.workload.name !== workload || pod.node in wanted),
      );
    case 'room':
      return allStart;
    case 'room after a drain':
      return allStart && on('n0').length === 0;
    case 'growth':
      // Twice the load doubles the workloads that can move.
      return workloads.every(
        (each) =>
          (placed(each.name) ?? 0) ===
          (each.movable ? pods.filter((pod) => pod.workload === each).length : 0),
      );
  }
}

test('goalMet is true exactly if the replay finds the goal met', { timeout: 1_200_000 }, async () => {
  let unmet = 0;
  for (let seed = FIRST_SEED; seed < FIRST_SEED + DRAWS; seed++) {
    const request = draw(seed);
    const settings = request.goal === 'growth' ? { growth: 2 } : {};
    const { plan, goalMet, headline } = await report(request.snapshot, request.options, settings);
    const isMet = isMetInReplay(request, plan);
    const about = `seed ${seed}, ${request.goal}: ${headline}`;
    expect([plan.goalMet, goalMet], about).toEqual([isMet, isMet]);
    expect(/^Cannot |no room for|, but (?!one with)/i.test(headline), about).toBe(!isMet);
    unmet += Number(!isMet);
    if (request.goal === 'growth') continue;
    const { violations } = check(request.snapshot, { ...plan, goalMet: !isMet });
    expect(
      violations.map(({ subject }) => subject),
      about,
    ).toEqual(['/goalMet']);
  }
  expect(unmet / DRAWS).toBeGreaterThanOrEqual(1 / 3);
  expect(unmet / DRAWS).toBeLessThanOrEqual(2 / 3);
});
