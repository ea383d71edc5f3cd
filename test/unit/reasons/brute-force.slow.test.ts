import { expect, test } from 'vitest';
import { loadHighs } from '../../../server/highs.ts';
import { money } from '../../../src/model/decimal.ts';
import { resolveOptions } from '../../../src/model/options.ts';
import type { PlanRequest } from '../../../src/model/read-request.ts';
import { explain } from '../../../src/reasons/explain.ts';
import type { Reason } from '../../../src/reasons/explanation.ts';
import { relax } from '../../../src/reasons/relaxable-rules.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { type Reached, reachable } from '../solver/brute-force.ts';
import { levels } from '../solver/brute-force-compare.ts';
import { type Claim, claimsOf, fixedQuestion } from './demanded.ts';
import { drawnRequest } from './drawn-request.ts';

/** Compares the feasibility and amounts that reasons claim with all valid plans. */

const LONG = process.env['RESTOW_LONG'] !== undefined;
const engine = createEngine(loadHighs);

/** All plans within the budgets. */
function plansOf({ snapshot, options }: PlanRequest): Reached[] {
  const { latencyIn, maxMoves, maxSlots } = resolveOptions(snapshot, options);
  return reachable(snapshot, latencyIn, options).filter(
    ({ moves, slots }) => moves <= maxMoves && slots <= maxSlots,
  );
}

function does({ used, moved }: Reached, { kind, name }: Claim): boolean {
  return kind === 'empty' ? !used.has(name) : moved.has(name);
}

/** The lowest levels of some plans. */
function lowest({ snapshot, options }: PlanRequest, plans: readonly Reached[]): bigint[] {
  return plans
    .map((plan) => levels(snapshot, options, plan))
    .reduce((a, b) => {
      const at = a.findIndex((value, level) => value !== b[level]);
      return at >= 0 && b[at] < a[at] ? b : a;
    });
}

function savingIs(
  { amount }: Reason,
  question: PlanRequest,
  claim: Claim,
  plans: readonly Reached[],
): boolean {
  const best = lowest(question, plans);
  const demanded = lowest(
    question,
    plans.filter((plan) => does(plan, claim)),
  );
  const level = best.findIndex((value, at) => value !== demanded[at]);
  const more = level < 0 ? 0n : demanded[level] - best[level];
  const said = level <= 0 ? money(amount?.value ?? '') : BigInt(amount?.value ?? '');
  return amount?.least ? said === more : said > more;
}

test('brute force agrees on what is possible without the reasons, and on what it costs', async () => {
  const counts = { claims: 0, obstacles: 0, savings: 0 };
  const instances = LONG ? 520 : 14;
  for (let i = 5000; i < 5000 + instances; i++) {
    const question = drawnRequest(i);
    const { explanation } = await explain(question, { workLimit: 100_000_000 }, engine, 'test');
    const fixed = fixedQuestion(question, explanation.plan);
    const known = new Map<string, Reached[]>();
    const plans = (lifted: readonly Reason[]) => {
      const key = lifted.map(({ rule, subject }) => `${rule} ${subject}`).join();
      const found = known.get(key) ?? plansOf(relax(fixed, lifted));
      known.set(key, found);
      return found;
    };
    for (const claim of claimsOf(explanation)) {
      if (!claim.proved || claim.reasons[0]?.rule === 'nowhere') continue;
      const context = `question ${i} ${claim.kind} ${claim.name}: ${claim.reasons.map(({ message }) => message).join(' + ')}`;
      const obstacles = claim.reasons.filter(({ rule }) => rule !== 'saving');
      const saving = claim.reasons.find(({ rule }) => rule === 'saving');
      const free = plans(obstacles);
      expect(
        free.some((plan) => does(plan, claim)),
        context,
      ).toBe(true);
      for (const obstacle of obstacles) {
        const others = plans(obstacles.filter((one) => one !== obstacle));
        expect(
          others.some((plan) => does(plan, claim)),
          `${context}, with ${obstacle.message}`,
        ).toBe(false);
      }
      // Brute force ignores the bill of kept nodes, and ranks money after unmet demands.
      const { keep, drain, repair } = question.options;
      if (saving && !keep && !drain && !repair)
        expect(savingIs(saving, relax(fixed, obstacles), claim, free), context).toBe(true);
      counts.claims++;
      counts.obstacles += obstacles.length;
      counts.savings += saving ? 1 : 0;
    }
  }
  expect(counts.claims).toBeGreaterThan(instances * 2.5);
  expect(counts.obstacles).toBeGreaterThan(instances);
  expect(counts.savings).toBeGreaterThan(instances);
}, 1_800_000);
