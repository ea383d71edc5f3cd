import { env } from 'cloudflare:workers';
import { engine } from './engine/workers.ts';
import { consume } from './jobs/consume.ts';
import { createRuntime } from './platform/platform.ts';
import { readSettings, WORKER_LIMITS } from './platform/settings.ts';
import { createSolver } from './platform/solver.ts';
import { solverLock } from './platform/solver-lock.ts';
import { inTurn } from './solver/solve.ts';
import type { StepMessage } from './store/due-jobs.ts';

export { Courier } from './durable/courier.ts';
export { Dispatcher } from './durable/dispatcher.ts';
export { Limiter } from './durable/limiter.ts';

const lock = solverLock(() => {
  inTurn.reset();
  engine.reset();
});

const runtime = createRuntime(
  {
    db: env.DB,
    solver: createSolver(engine, lock),
    ...WORKER_LIMITS,
    limiter: (key) => env.LIMITER.getByName(key),
    wakeJobs: () => env.DISPATCHER.getByName('all').wake(),
    wakeReceiver: (receiver) =>
      env.COURIER.getByName(`${receiver.tenant}/${receiver.subscription}`).wake(receiver),
    assets: env.ASSETS,
    fetch: (url, init) => fetch(url, init),
    log: (line) => console[line.level](JSON.stringify(line)),
  },
  // Workers cannot reach private hosts.
  { ...readSettings(env), eventHosts: [] },
);

export default {
  fetch: runtime.fetch,
  async queue(batch) {
    await consume(runtime.runner, env.JOBS, batch);
    await runtime.wakeEvents();
  },
  scheduled: runtime.scheduled,
} satisfies ExportedHandler<Env, StepMessage>;
