import { describe, expect, test } from 'vitest';
import { readExample } from '../../../../scripts/examples/read.ts';
import { loadHighs } from '../../../../server/highs.ts';
import type { PlanRequest } from '../../../../src/model/read-request.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { prepare } from '../../../../src/solver/prepare.ts';
import { decodeRun, encodeRun } from '../../../../src/solver/run/run-state.ts';
import { isOver, nextStep, outcomeOf, type Run } from '../../../../src/solver/run/run-strategy.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { type SolvedStep, type StepMemory, solveStep } from '../../../../src/solver/solve-step.ts';
import { STRATEGIES } from '../../../../src/solver/strategies.ts';
import { drawWorkload } from '../../../../src/workloads/draw-workload.ts';
import { largerSnapshot } from '../../../generate/larger-snapshot.ts';
import { mixedOptions, mixedSnapshot } from '../../../generate/mixed-request.ts';
import { tinySnapshot } from '../../../generate/tiny-snapshot.ts';
import { withTraffic } from '../../../generate/traffic.ts';

const engine = createEngine(loadHighs);

function drawn(request: object): PlanRequest {
  const workload = drawWorkload({ kind: 'applications', ...request });
  if ('errors' in workload) throw new Error(JSON.stringify(workload.errors));
  return { snapshot: workload.snapshot, options: {} };
}

/** Resumes as another machine would: from the stored bytes, with a new engine. */
async function inSteps(question: PlanRequest): Promise<SolvedStep[]> {
  const steps: SolvedStep[] = [];
  for (let state: Uint8Array | undefined; !steps.at(-1)?.isOver; state = steps.at(-1)?.state.slice())
    steps.push(await solveStep(question, createEngine(loadHighs), 'test', state));
  return steps;
}

describe('a request solved in stored steps', () => {
  const questions: Record<string, PlanRequest> = {
    hand: { snapshot: readExample('hand').snapshot, options: {} },
    boutique: { snapshot: readExample('boutique').snapshot, options: {} },
    // Several steps of the strategy.
    large: {
      ...drawn({ applications: 320, nodes: 400, locations: 5 }),
      options: process.env['RESTOW_LONG'] ? {} : { workLimit: 2_100_000 },
    },
    'work that runs out': {
      ...drawn({ applications: 320, nodes: 400, locations: 5 }),
      options: { workLimit: 1_100_000 },
    },
    'nothing may move': { snapshot: readExample('hand').snapshot, options: { maxMoves: 0 } },
  };
  test.each(Object.entries(questions))('%s: gives the same bytes as a single run', async (name, question) => {
    const { plan } = await solve(question.snapshot, question.options, engine, 'test');
    const steps = await inSteps(question);
    expect(JSON.stringify(steps.at(-1)?.solution?.plan)).toBe(JSON.stringify(plan));
    expect(steps.at(-1)?.work).toBe(plan.work);
    if (name === 'large') expect(steps.length).toBeGreaterThan(3);
    for (const { solution } of steps) expect(solution?.rejected ?? []).toEqual([]);
  });

  test.each([{}, { strategy: 'search' }, { drain: { nodes: ['n0'] }, reserve: { nodeLoss: true } }])(
    'with %j, a step from memory gives the bytes of a stored one, and serves no other request',
    async (asked) => {
      const { snapshot } = drawn({ applications: 30, nodes: 40, locations: 3 });
      const drain = asked.drain && { drain: { nodes: [snapshot.nodes[0].name] } };
      const question = { snapshot, options: { ...asked, ...drain, workLimit: 400_000 } };
      const other = { snapshot, options: { ...question.options, maxMoves: 1 } };
      const memory: StepMemory = {};
      const problems = new Set();
      let state: Uint8Array | undefined;
      for (let steps = 0, isOver = false; !isOver; steps++) {
        const stored = await solveStep(question, engine, 'test', state?.slice(), 60_000);
        const kept = await solveStep(question, engine, 'test', state?.slice(), 60_000, memory);
        expect(kept).toEqual(stored);
        ({ state, isOver } = kept);
        if (memory.last) problems.add(memory.last.prepared.problem);
        expect(isOver && steps < 2).toBe(false);
      }
      expect([problems.size, memory.last]).toEqual([1, undefined]);

      const first = await solveStep(question, engine, 'test', undefined, 60_000, memory);
      expect(await solveStep(other, engine, 'test', first.state, 60_000, memory)).toEqual(
        await solveStep(other, engine, 'test', first.state, 60_000),
      );
    },
  );

  test('has a plan after the first step, which says that the search was stopped', async () => {
    const [first] = await inSteps(questions['boutique']);
    expect(first).toMatchObject({ isOver: false, work: 0 });
    expect(first.solution?.plan).toMatchObject({ stoppedBy: 'stopped', strategy: 'heuristic' });
    expect(Number(first.solution?.plan.cost.saved)).toBeGreaterThan(0);
  });
});

/** Steps so small that most are a single iteration. Those of policies take less work than the others. */
const UNITS = 5_000;
const isPolicy = (name: string) => name === 'hybrid' || name.endsWith('-aware');
const ENOUGH = 12;

test.each(STRATEGIES)('$name resumes from its bytes after every step', async (strategy) => {
  let resumed = 0;
  for (let seed = 0; seed < 30 && resumed < ENOUGH; seed++) {
    // HiGHS takes seconds for some of the larger ones.
    const drawn = strategy.name === 'ilp' ? tinySnapshot(seed) : largerSnapshot(seed);
    const snapshot = mixedSnapshot(withTraffic(drawn, seed), seed);
    const { problem } = await prepare(snapshot, mixedOptions(snapshot, seed), 'test');
    const units = isPolicy(strategy.name) ? 1 : UNITS;
    const step = (before?: Run, on = engine) => nextStep(problem, strategy, 1e6, on, before, units);
    let whole = await step();
    let stored = encodeRun(whole);
    for (let steps = 1; steps < 8 && !isOver(whole, 1e6); steps++) {
      whole = await step(whole);
      const again = await step(decodeRun(stored), createEngine(loadHighs));
      expect(outcomeOf(strategy, again)).toEqual(outcomeOf(strategy, whole));
      stored = encodeRun(again);
      resumed++;
    }
  }
  const mayEndAtOnce = strategy.breaksRules || ['heuristic', 'target'].includes(strategy.name);
  if (!mayEndAtOnce) expect(resumed).toBeGreaterThanOrEqual(ENOUGH);
});
