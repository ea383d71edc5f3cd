import { expect, test } from 'vitest';
import { loadHighs } from '../../../server/highs.ts';
import { canonicalSnapshot } from '../../../src/model/canonical.ts';
import { resolveOptions } from '../../../src/model/options.ts';
import type { PlanRequest } from '../../../src/model/read-request.ts';
import { toProblem } from '../../../src/model/to-problem.ts';
import { construct } from '../../../src/reasons/construct.ts';
import { type Demand, meetsDemand, onlyDemand } from '../../../src/reasons/demand.ts';
import { isImpossible } from '../../../src/reasons/impossible.ts';
import { obstaclesOf, relax } from '../../../src/reasons/relaxable-rules.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { evaluate } from '../../../src/solver/costs/levels.ts';
import { ilp } from '../../../src/solver/ilp/index.ts';
import { runStrategy } from '../../../src/solver/run/run-strategy.ts';
import { drawnRequest } from './drawn-request.ts';

/** Checks that greedy plans meet their demand, and that infeasibility claims agree with the integer program. */

const engine = createEngine(loadHighs);
const LONG = process.env['RESTOW_LONG'] !== undefined;

function problemOf({ snapshot, options }: PlanRequest) {
  return toProblem(snapshot, resolveOptions(snapshot, options));
}

function demandsOf({ snapshot }: PlanRequest): Demand[] {
  return [
    ...problemOf({ snapshot, options: {} }).workloadNames.map((workload) => ({
      kind: 'move' as const,
      workload,
    })),
    ...snapshot.nodes.map(({ name }) => ({ kind: 'empty' as const, nodes: [name] })),
  ];
}

test('greedy plans meet their demand, and infeasibility certificates are right', async () => {
  const counts = { built: 0, impossible: 0, possible: 0, asked: 0 };
  for (let i = 0; i < (LONG ? 400 : 40); i++) {
    const drawn = drawnRequest(i + 20_000);
    const plain = { snapshot: canonicalSnapshot(drawn.snapshot), options: drawn.options };
    for (const question of [plain, relax(plain, obstaclesOf(plain))]) {
      const problem = problemOf(question);
      for (const demand of demandsOf(question)) {
        const context = `question ${i} ${JSON.stringify(demand)}`;
        const { schedule } = construct(problem, demand);
        const asked = onlyDemand(problem, demand);
        const run = await runStrategy(asked, ilp, 20_000_000, engine);
        const possible = evaluate(asked, run.schedule).price === 0;
        if (!possible && run.bounds[0] === 0) continue;
        counts.asked++;
        counts.possible += possible ? 1 : 0;
        if (schedule) {
          expect(meetsDemand(problem, demand, schedule), context).toBe(true);
          expect(possible, context).toBe(true);
          counts.built++;
        }
        if (isImpossible(problem, demand)) {
          expect(possible, context).toBe(false);
          counts.impossible++;
        }
      }
    }
  }
  console.log(counts);
  expect(counts.built).toBeGreaterThan(counts.possible * 0.7);
  expect(counts.impossible).toBeGreaterThan((counts.asked - counts.possible) * 0.3);
}, 600_000);
