import type { TestProject } from 'vitest/node';
import { loadHighs } from '../../../../server/highs.ts';
import type { ReadyOptions } from '../../../../src/model/options/ready.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { SOLVER_VERSION } from '../../../../src/solver/version.ts';
import { questions } from './requests.ts';

/** Solves in Node what the tests in workerd solve there (`test/unit/worker/cloudflare/identity.slow.test.ts`). */
export async function setup(project: TestProject): Promise<void> {
  const engine = createEngine(loadHighs);
  const plans: string[] = [];
  for (const { snapshot, options } of questions()) {
    const { plan } = await solve(snapshot, options as ReadyOptions, engine, SOLVER_VERSION);
    plans.push(JSON.stringify(plan));
  }
  project.provide('nodePlans', plans);
}
