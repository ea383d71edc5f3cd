import { expect, test } from 'vitest';
import { screenAdvice } from '../../../../client/terminal/first-screen.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { forFigure } from '../../../../src/model/options/for-figure.ts';
import { forRun } from '../../../../src/model/options/for-run.ts';
import { startFrom } from '../../../../src/model/options/from.ts';
import { proofText, status } from '../../../../src/planning/report/proof-text.ts';
import { reportOn } from '../../../../src/planning/report/report.ts';
import { STEPS } from '../../../../src/planning/report/step-rules.ts';
import { explain } from '../../../../src/reasons/explain.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solveStep } from '../../../../src/solver/solve-step.ts';
import { planOf } from '../planned.ts';

const engine = createEngine(loadHighs);
const node = (name, pricePerHour = 1) => ({ name, pricePerHour, allocatable: { cpu: 40 } });
const app = (name, cpu, replicas, more = {}) => ({ name, requests: { cpu }, replicas, ...more });

/** Either n1 or n2 can go. n1 has a database's pod, and n2 stateless ones. */
function either({ db = {}, pods = 2, dbPrice = 1, nodes = [], workloads = [] } = {}) {
  return {
    nodes: [node('n1', dbPrice), node('n2'), node('n3'), ...nodes],
    workloads: [
      app('db', 22, { n1: 1 }, { mode: 'recreate', ...db }),
      ...Array.from({ length: pods }, (_, i) => app(`web${i}`, 22 / pods, { n2: 1 })),
      app('anchor', 15, { n3: 1 }, { movable: false }),
      ...workloads,
    ],
  };
}
const member = either({ db: { restartGroup: 'db' } });
const RECREATE = { allowRecreate: true, objective: { kind: 'weighted', alpha: '0.01' } };
const REPLICATED = { ...RECREATE, allowRecreate: false, restarts: 'replicated' };
const outcome = ({ downtime, objective, cost }) => [downtime, objective.moves, cost.saved];

test.each([
  ['an only replica', either(), RECREATE],
  ['a member', member, REPLICATED],
  ['a lexicographic objective', either(), { allowRecreate: true, objective: { kind: 'lexicographic' } }],
  ['a work limit', either(), { ...RECREATE, workLimit: 300_000 }],
])('with %s, no pod restarts to spare a move', async (_, snapshot, options) => {
  const plan = await planOf(snapshot, options, engine);
  expect(outcome(plan)).toEqual([0, 2, '1']);
  expect(plan).toMatchObject({ status: 'feasible', sparesRestarts: { moves: 1, slots: 0 } });
  expect(plan.sparesRestarts.gap).toBe(plan.objective.levels.find(({ gap }) => gap !== '0').gap);
});

test('a restart that saves more stays, and is proved', async () => {
  const plan = await planOf(either({ dbPrice: 1.001 }), RECREATE, engine);
  expect(outcome(plan)).toEqual([1, 1, '1.001']);
  expect(plan.status).toBe('optimal');
  expect(plan).not.toHaveProperty('sparesRestarts');
});

test('two members restart before one only replica does', async () => {
  const snapshot = either();
  for (const workload of snapshot.workloads.slice(1, 3))
    Object.assign(workload, { mode: 'recreate', restartGroup: workload.name });
  const { slots } = await planOf(snapshot, RECREATE, engine);
  expect(slots.flatMap(({ moves }) => moves.map(({ from }) => from))).toEqual(['n2', 'n2']);
});

test('further moves keep the minimum saving', async () => {
  const plan = await planOf(either(), { ...RECREATE, minimumSaving: { perMove: '0.6' } }, engine);
  expect(outcome(plan)).toEqual([1, 1, '1']);
});

test.each([
  ['the strategy ilp', { ...RECREATE, strategy: 'ilp' }],
  ['a figure', forFigure({ options: RECREATE }).options],
  ["a run's repair", forRun({ options: RECREATE }).options],
])('%s counts all moves alike', async (_, options) => {
  expect(outcome(await planOf(either(), options, engine))).toEqual([1, 1, '1']);
});

test('the restarts of a drained node start no search', async () => {
  const options = { ...RECREATE, drain: { nodes: ['n1'] } };
  const [plan, repair] = [
    await planOf(either(), options, engine),
    await planOf(either(), forRun({ options }).options, engine),
  ];
  expect([plan.downtime, plan.work]).toEqual([1, repair.work]);
});

test('beside a drain, the other nodes spare their restarts', async () => {
  const snapshot = either({ nodes: [node('n4')], workloads: [app('job', 1, { n4: 1 })] });
  const plan = await planOf(snapshot, { ...RECREATE, drain: { nodes: ['n4'] } }, engine);
  expect(outcome(plan)).toEqual([0, 3, '2']);
  expect(plan.sparesRestarts.moves).toBe(1);
});

test.each([
  ["keeps a member's restart", member, 1],
  ['questions an outage', either(), 0],
])('the option from %s', async (_, snapshot, downtime) => {
  const from = startFrom(await planOf(snapshot, { ...RECREATE, strategy: 'exact' }, engine));
  expect(from.moves).toMatchObject([{ from: 'n1' }]);
  expect((await planOf(snapshot, { ...RECREATE, from }, engine)).downtime).toBe(downtime);
});

test.each([[{}], [{ workLimit: 300_000 }]])('with %j, a job gives the bytes of solve', async (more) => {
  const request = { snapshot: either(), options: { ...RECREATE, ...more } };
  let step = await solveStep(request, engine, 'test');
  while (!step.isOver) step = await solveStep(request, engine, 'test', step.state.slice(), 500);
  const plan = await planOf(request.snapshot, request.options, engine);
  expect(JSON.stringify(step.solution.plan)).toBe(JSON.stringify(plan));
});

test('the texts say that moves spare a restart, and advise no longer search for them', async () => {
  const options = { ...RECREATE, objective: { kind: 'weighted', alpha: '0.03' } };
  const request = { snapshot: either({ pods: 11 }), options };
  const plan = await planOf(request.snapshot, options, engine);
  expect(Number(plan.objective.levels[0].gap)).toBeGreaterThan(0.1);
  for (const text of [proofText(plan), status(plan)])
    expect(text).toContain('if a restart counts as any other move: 10 further moves spare a restart');
  const advice = screenAdvice(reportOn({ request, plan }), 200, { longerSearch: '--time-limit 1m' });
  expect(advice.join()).not.toContain('longer search');
  const { explanation } = await explain(request, {}, engine, 'test');
  expect(explanation.nodes[0].reasons).toMatchObject([
    {
      message: expect.stringMatching(
        /^emptying it saves nothing more: the plan's further moves spare a restart/,
      ),
    },
  ]);
});

test.each([
  ['restarts', member, REPLICATED, false],
  ['restarts', either(), REPLICATED, true],
  ['replicated-restarts', member, REPLICATED, false],
  ['replicated-restarts', member, {}, true],
])(
  'the step %s counts only a restart that the request before it forbids (%#)',
  async (id, snapshot, before, isUsed) => {
    const plan = await planOf(snapshot, { ...RECREATE, strategy: 'exact' }, engine);
    const rule = STEPS.find((step) => step.id === id);
    expect(rule.isUsed({ snapshot, options: RECREATE }, plan, { snapshot, options: before })).toBe(isUsed);
  },
);
