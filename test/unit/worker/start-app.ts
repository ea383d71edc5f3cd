import { env } from 'cloudflare:workers';
import type { LogLine, Service } from '../../../src/api/service.ts';
import { createApp } from '../../../src/app.ts';
import { engine } from '../../../src/cloudflare/highs-engine.ts';
import { explain } from '../../../src/reasons/explain.ts';
import { solve } from '../../../src/solver/solve.ts';
import { SOLVER_VERSION } from '../../../src/solver/version.ts';

/** The service as it is deployed, but for what a test replaces. */
export function startApp(replaced: Partial<Service> = {}) {
  const log: LogLine[] = [];
  const service: Service = {
    db: env.DB,
    keys: 'off',
    solve: (snapshot, options) => solve(snapshot, options, engine, SOLVER_VERSION),
    wakeJobs: () => Promise.resolve(),
    wakeEvents: () => Promise.resolve(),
    explain: (question, reasons) => explain(question, reasons, engine, SOLVER_VERSION),
    solverVersion: SOLVER_VERSION,
    assets: env.ASSETS,
    fetch: () => Promise.reject(new TypeError('tests have no network')),
    log: (line) => log.push(line),
    now: () => 0,
    newId: () => crypto.randomUUID(),
    ...replaced,
  };
  return { app: createApp(service), service, log };
}
