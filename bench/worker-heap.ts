/** `npm run bench -- worker-heap [NODES | DUMP]`: the live heap of a report, with the Worker's limits and its solver on one thread. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, openAsBlob, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { GCProfiler } from 'node:v8';
import { dumpFile } from './lib/generated-dump.ts';

/** So small a heap makes full collections frequent, and each one shows what is alive. */
const HEAP = ['--max-old-space-size=100', '--max-semi-space-size=2'];

if (process.execArgv.includes(HEAP[0])) {
  const [{ createApp }, { WORKER_LIMITS }, { createSolver }, { createEngine, loadHighsNode }] =
    await Promise.all([
      import('../src/app.ts'),
      import('../src/platform/settings.ts'),
      import('../src/platform/solver.ts'),
      import('../src/solver/core/highs.ts'),
    ]);
  const idle = async () => undefined;
  const host = { wakeJobs: idle, wakeEvents: idle, log: idle, assets: { fetch }, fetch, now: Date.now };
  const service = { ...host, ...WORKER_LIMITS, ...createSolver(createEngine(loadHighsNode)) };
  const app = createApp({
    ...service,
    db: undefined,
    keys: 'off',
    solverVersion: '',
    newId: () => crypto.randomUUID(),
  });
  const body = await openAsBlob(process.argv[2]);
  const profiler = new GCProfiler();
  profiler.start();
  const response = await app.request('/v1/reports', { method: 'POST', body });
  const { headline, detail } = JSON.parse(await response.text());
  const full = profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact');
  const live = Math.max(...full.map(({ afterGC }) => afterGC.heapStatistics.usedHeapSize));
  const { user, system } = process.cpuUsage();
  console.log(`${response.status} ${headline ?? detail}`);
  console.log(
    `${(body.size / 1e6).toFixed(0)} MB; live heap ${(live / 1e6).toFixed(0)} MB, the most of ${full.length} full collections; ${((user + system) / 1e6).toFixed(0)} CPU s`,
  );
} else {
  const folder = mkdtempSync(join(tmpdir(), 'restow-heap-'));
  const file = await dumpFile(process.argv[2] ?? '100', folder);
  process.exitCode =
    spawnSync(process.execPath, [...HEAP, import.meta.filename, file], { stdio: 'inherit' }).status ?? 1;
  rmSync(folder, { recursive: true });
}
