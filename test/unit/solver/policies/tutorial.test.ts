import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { resolveOptions } from '../../../../src/model/options.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { rowsOf } from '../../../../src/solver/core/schedule.ts';
import type { Policy } from '../../../../src/solver/policies/policy.ts';
import { policyStrategy } from '../../../../src/solver/policies/policy-strategy.ts';
import { template } from '../../../../src/solver/policies/template.ts';
import { runStrategy } from '../../../../src/solver/run/run-strategy.ts';
import { noEngine } from '../planned.ts';

/** Two busy workloads on one node of three. */
const SNAPSHOT = {
  nodes: ['n1', 'n2', 'n3'].map((name) => ({
    name,
    pricePerHour: 1,
    allocatable: { cpu: 4 },
  })),
  workloads: ['a', 'b', 'c'].map((name) => ({
    name,
    requests: { cpu: 1 },
    replicas: { [name === 'c' ? 'n2' : 'n1']: 1 },
  })),
  calls: [
    { from: 'a', to: 'c', stress: 5000 },
    { from: 'b', to: 'c', stress: 3000 },
  ],
};

async function movesBy(policy: Policy): Promise<string[]> {
  const problem = toProblem(SNAPSHOT, resolveOptions(SNAPSHOT, {}));
  const { schedule } = await runStrategy(problem, policyStrategy(policy), 1_000_000, noEngine);
  const { workloadNames, groupWorkload, nodeNames } = problem;
  return Array.from(
    rowsOf(schedule),
    ([group, to]) => `${workloadNames[groupWorkload[group]]} ${nodeNames[to]}`,
  );
}

test('the tutorial builds a policy in 30 lines that does what it says', async () => {
  const [, code] =
    /## Add a placement policy.*?```ts\n(.*?)```/s.exec(readFileSync('docs/architecture.md', 'utf8')) ?? [];
  const folder = mkdtempSync(join(tmpdir(), 'policy-'));
  try {
    // The file is written to another folder, so its imports are adjusted.
    const policies = pathToFileURL(resolve('src/solver/policies'));
    writeFileSync(join(folder, 'even-traffic.ts'), code.replaceAll("from './", `from '${policies}/`));
    const { evenTraffic } = await import(join(folder, 'even-traffic.ts'));
    expect(await movesBy(evenTraffic)).toEqual(['default/a n3']);
  } finally {
    rmSync(folder, { recursive: true });
  }
  expect(code.trim().split('\n').length).toBeLessThanOrEqual(30);
});

test('the template is a policy', async () => {
  expect(await movesBy(template)).toEqual(['default/c n1']);
});
