import { expect, test } from 'vitest';
import { loadHighs } from '../../../server/highs.ts';
import { resolveOptions } from '../../../src/model/options.ts';
import type { PlanRequest } from '../../../src/model/read-request.ts';
import { toProblem } from '../../../src/model/to-problem.ts';
import { explain } from '../../../src/reasons/explain.ts';
import { RELAXABLE_RULES } from '../../../src/reasons/relaxable-rules.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { evaluate } from '../../../src/solver/costs/levels.ts';
import { ilp } from '../../../src/solver/ilp/index.ts';
import { runStrategy } from '../../../src/solver/run/run-strategy.ts';
import { solve } from '../../../src/solver/solve.ts';
import { type Claim, claimsOf, fixedQuestion, properSubsets, without } from './demanded.ts';
import { drawnRequest } from './drawn-request.ts';

/** Reasons are minimal: the best plan meets the demand if all are lifted, and never if one remains. */

const LONG = process.env['RESTOW_LONG'] !== undefined;
const engine = createEngine(loadHighs);

/** Whether the best plan of a request empties the node, or moves the workload. */
async function isDone({ snapshot, options }: PlanRequest, { kind, name }: Claim): Promise<boolean> {
  const limited = { ...options, workLimit: 100_000_000 };
  let { plan, rejected } = await solve(snapshot, limited, engine, 'test');
  // Each of the two now and then gives up: `exact` on latency between slots, `ilp` where HiGHS does.
  for (const strategy of ['exact', 'ilp'] as const) {
    expect(rejected).toEqual([]);
    if (plan.status !== 'optimal')
      ({ plan, rejected } = await solve(snapshot, { ...limited, strategy }, engine, 'test'));
  }
  expect([plan.status, ...rejected]).toEqual(['optimal']);
  if (kind === 'empty') return !plan.placement.some(({ nodes }) => name in nodes);
  return plan.slots.some(({ moves }) => moves.some(({ workload }) => workload === name));
}

/** By the integer program: whether any plan does it, whatever it costs. */
async function isPossible({ snapshot, options }: PlanRequest, { kind, name }: Claim): Promise<boolean> {
  const problem = toProblem(snapshot, resolveOptions(snapshot, options));
  const price = problem.price.map((_, n) => (kind === 'empty' && problem.nodeNames[n] === name ? 1 : 0));
  const stayPrice = { workload: problem.workloadNames.indexOf(name), price: 1 };
  const asked = { ...problem, price, alpha: 0, repair: undefined, ...(kind === 'move' && { stayPrice }) };
  const run = await runStrategy(asked, ilp, 100_000_000, engine);
  const missed = evaluate(asked, run.schedule).price;
  expect(missed === 0 || run.bounds[0] > 0).toBe(true);
  return missed === 0;
}

test('lifting all reasons makes the best plan do it, lifting some never does', {
  timeout: 1_200_000,
}, async () => {
  const counts = new Map<string, number>();
  let claims = 0;
  let several = 0;
  let unproved = 0;
  for (let i = 0; i < (LONG ? 1200 : 30); i++) {
    const question = drawnRequest(i);
    const { explanation } = await explain(question, { workLimit: 100_000_000 }, engine, 'test');
    const fixed = fixedQuestion(question, explanation.plan);
    for (const claim of claimsOf(explanation)) {
      const context = `question ${i} ${claim.kind} ${claim.name}: ${claim.reasons.map(({ message }) => message).join(' + ')}`;
      if (!claim.proved) {
        unproved++;
        continue;
      }
      for (const { rule } of claim.reasons) counts.set(rule, (counts.get(rule) ?? 0) + 1);
      if (claim.reasons[0]?.rule === 'nowhere') {
        expect(fixed.snapshot.nodes.length, context).toBe(1);
        continue;
      }
      claims++;
      several += claim.reasons.length > 1 ? 1 : 0;
      expect(claim.reasons.length, context).toBeGreaterThan(0);
      // The public format cannot demand a workload's move, or rank an emptied node above other demands.
      const isInside =
        claim.kind === 'move' || question.options.drain !== undefined || question.options.repair;
      const pays = isInside && claim.reasons.some(({ rule }) => rule === 'saving');
      const all = without(fixed, claim, claim.reasons);
      expect(await (pays ? isPossible(all, claim) : isDone(all, claim)), context).toBe(true);
      for (const some of properSubsets(claim.reasons)) {
        const lifted = without(fixed, claim, some);
        const whatever = pays && some.some(({ rule }) => rule === 'saving');
        const done = await (whatever ? isPossible(lifted, claim) : isDone(lifted, claim));
        expect(done, `${context} without ${some.map(({ message }) => message).join(' + ')}`).toBe(false);
      }
    }
  }
  console.log(`reasons of ${claims} claims`, Object.fromEntries(counts));
  expect(claims).toBeGreaterThan(LONG ? 3000 : 75);
  expect(unproved / claims).toBeLessThan(0.02);
  expect(several / claims).toBeGreaterThan(0.1);
  // These questions have no reserve, and one new type at most.
  const drawn = RELAXABLE_RULES.filter(
    ({ rule }) => !['reserve', 'types-per-group', 'group-limit'].includes(rule),
  );
  if (LONG) for (const { rule } of drawn) expect(counts.get(rule) ?? 0, rule).toBeGreaterThan(0);
});
