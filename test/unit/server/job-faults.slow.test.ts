import { DatabaseSync } from 'node:sqlite';
import { afterEach, expect, test, vi } from 'vitest';
import { readExample } from '../../../scripts/examples/read.ts';
import { migrate } from '../../../server/database.ts';
import { loadHighs } from '../../../server/highs.ts';
import { asD1 } from '../../../server/sqlite-d1.ts';
import { delaySeconds } from '../../../src/jobs/backoff.ts';
import { consume } from '../../../src/jobs/consume.ts';
import { createJob } from '../../../src/jobs/create-job.ts';
import { runStep } from '../../../src/jobs/run-step.ts';
import type { Runner } from '../../../src/jobs/runner.ts';
import { createSolver } from '../../../src/platform/solver.ts';
import { solverLock } from '../../../src/platform/solver-lock.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { oneAtATime } from '../../../src/solver/core/one-at-a-time.ts';
import { SOLVER_VERSION } from '../../../src/solver/version.ts';
import { recoverJobs, type StepMessage, takeDue } from '../../../src/store/due-jobs.ts';
import { claimStep, LEASE } from '../../../src/store/job-steps.ts';
import { eventsAfter, jobById, jobText } from '../../../src/store/jobs.ts';
import { openStore } from '../../../src/store/tenant-store.ts';
import { random } from '../../generate/random.ts';
import { withFaults } from '../store/with-faults.ts';

const solver = createSolver(createEngine(loadHighs));
const { snapshot } = readExample('hand');
const optionsOf = (number: number) => ({ maxMoves: number % 5, workLimit: 4_000_000 + number });
const first = { tenant: 'acme', job: 'job_0', step: 0 };
const never = () => new Promise<never>(() => undefined);

afterEach(() => {
  vi.useRealTimers();
});

async function start(jobs: number) {
  const sqlite = new DatabaseSync(':memory:');
  migrate(sqlite);
  const db = asD1(sqlite);
  const store = openStore(db, 'acme');
  const clock = { now: 1 };
  const runner: Runner = {
    ...solver,
    db,
    solverVersion: SOLVER_VERSION,
    now: () => clock.now,
    newId: () => crypto.randomUUID(),
    onFault: vi.fn(),
  };
  for (let i = 0; i < jobs; i++)
    await store.db.batch(
      createJob(
        store,
        { snapshot, options: optionsOf(i) },
        { id: `job_${i}`, createdAt: 0, solverVersion: SOLVER_VERSION },
      ),
    );

  async function finish(used: D1Database) {
    for (let round = 0; round < 30; round++) {
      clock.now += 600_000;
      for (const due of await takeDue(used, clock.now, jobs).catch(() => []))
        for (let next: StepMessage | undefined = due; next;)
          next = await runStep({ ...runner, db: used }, next);
    }
    for (let i = 0; i < jobs; i++) {
      expect(await jobById(store, `job_${i}`)).toMatchObject({
        state: 'succeeded',
        carefulUntil: 0,
        planId: expect.any(String),
      });
      expect(await jobText(store, `job_${i}`, 'plan')).toBe(
        JSON.stringify((await solver.solve(snapshot, optionsOf(i))).plan),
      );
      const events = await eventsAfter(store, `job_${i}`, -1);
      expect(events.filter(({ progress }) => progress.includes('succeeded'))).toHaveLength(1);
    }
    expect(await db.prepare('SELECT count(*) AS n FROM events').first('n')).toBe(jobs);
  }
  return { db, store, clock, runner, finish };
}

test('200 jobs end once with the right plan while 10 % of database calls fail', async () => {
  const { db, runner, finish } = await start(200);
  const generator = random(1);
  await finish(withFaults(db, () => (['before', 'after'] as const)[generator.int(0, 19)]));
  expect(vi.mocked(runner.onFault).mock.calls.length).toBeGreaterThan(80);
});

test('repeated database faults back off and cost no attempt', async () => {
  const { db, runner, finish } = await start(1);
  const broken = {
    ...db,
    batch: () => Promise.reject(new Error('D1_ERROR: Network connection lost.')),
  } as unknown as D1Database;
  const delays = [];
  for (let message: StepMessage = first; delays.length < 10;) {
    message = (await runStep({ ...runner, db: broken }, message)) ?? first;
    delays.push(delaySeconds(message));
  }
  expect(delays).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 300]);
  await finish(db);
});

test('restarts cost no attempt until one step has been interrupted 20 times', async () => {
  const { db, store } = await start(1);
  const attempts = [];
  while (attempts.length < 23) {
    expect(await takeDue(db, 1, 1)).toEqual([first]);
    attempts.push((await claimStep(store, 'job_0', 0, 1))?.attempts);
    await recoverJobs(db, 1);
  }
  expect(attempts).toEqual([...Array(21).fill(1), 2, 3]);
});

test('a killed step blocks its isolate only until its lease ends', async () => {
  const { store, runner, clock } = await start(2);
  const retry = vi.fn();
  const deliver = (to: Runner, job: string) =>
    consume(to, { send: vi.fn() } as never, { messages: [{ body: { ...first, job }, retry }] } as never);
  void deliver({ ...runner, solveStep: never }, 'job_0');
  await deliver(runner, 'job_1');
  clock.now += LEASE;
  await deliver(runner, 'job_1');
  expect(retry).toHaveBeenCalledOnce();
  expect(await jobText(store, 'job_1', 'plan')).not.toBeNull();
});

test('a killed solve is recovered from once, and a slow one is waited for', async () => {
  vi.useFakeTimers();
  const queue = oneAtATime();
  const recover = vi.fn(queue.reset);
  const lock = solverLock(recover);
  void lock(() => queue(never));
  const results = [1, 2, 3].map((value) =>
    lock(() => queue(() => new Promise((resolve) => setTimeout(resolve, 4_000, value)))),
  );
  await vi.runAllTimersAsync();
  expect(await Promise.all(results)).toEqual([1, 2, 3]);
  expect(recover).toHaveBeenCalledOnce();
});
