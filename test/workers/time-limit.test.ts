import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import boutique from '../../examples/boutique/snapshot.json';
import { engine } from '../../src/engine/workers.ts';
import { runStep } from '../../src/jobs/run-step.ts';
import type { Runner } from '../../src/jobs/runner.ts';
import { solveStep } from '../../src/solver/solve-step.ts';
import { SOLVER_VERSION } from '../../src/solver/version.ts';
import type { StepMessage } from '../../src/store/due-jobs.ts';
import { startApp } from './start-app.ts';

/** Runs a job in short steps, each of which takes a second on its clock. */
async function run(query: string) {
  let now = 1_000_000;
  const { app } = startApp({ now: () => now });
  const ask = async (path: string, body?: object) =>
    app.request(
      `http://localhost/v1/${path}`,
      body && { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) },
    );
  const { id } = await (await ask(`jobs?${query}`, boutique)).json<{ id: string }>();
  const runner: Runner = {
    db: env.DB,
    solveStep(request, before) {
      now += 1_000;
      return solveStep(request, engine, SOLVER_VERSION, before, 300);
    },
    solverVersion: SOLVER_VERSION,
    now: () => now,
    newId: () => crypto.randomUUID(),
    onFault: (_, error) => expect.unreachable(`${error}`),
  };
  for (let next: StepMessage | undefined = { tenant: 'local', job: id, step: 0 }; next; )
    next = await runStep(runner, next);
  return { job: await (await ask(`jobs/${id}`)).json<{ plan: object; planId?: string }>(), ask };
}

test('a job past its time limit keeps its best plan, which is valid and not cached', async () => {
  const { job, ask } = await run('timeLimit=3s');
  expect(job).toMatchObject({
    state: 'stopped',
    reason: 'time-limit',
    timeLimitMs: 3_000,
    plan: { stoppedBy: 'stopped' },
  });
  expect(job.planId).toBeUndefined();
  expect(await (await ask('checks', { snapshot: boutique, plan: job.plan })).json()).toMatchObject({
    valid: true,
  });
  expect((await ask('plans', boutique)).headers.get('Restow-Cache')).toBe('miss');
});

test('a job that ends within its time limit is complete', async () => {
  const { job, ask } = await run('timeLimit=1d&workLimit=2000');
  expect(job).toMatchObject({ state: 'succeeded', planId: expect.any(String) });
  expect((await ask('plans?workLimit=2000', boutique)).headers.get('Restow-Cache')).toBe('hit');
});
