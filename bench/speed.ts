/**
 * `npm run bench -- speed BASELINE [--seed N] [--cap SECONDS] [--parts small,limit,gap,repeat]`: how soon this checkout
 * answers, beside the checkout BASELINE. Needs Linux. A report of the baseline is given up after `--cap` seconds.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { type Options, plan, type Report } from '../client/library.ts';
import { freePort } from '../scripts/dev-server.ts';
import { sum } from '../src/solver/core/sum.ts';
import { drawFleet, fleetSnapshot } from '../test/generate/fleet.ts';
import { smallCluster } from '../test/generate/small-cluster.ts';
import { startServeProcess } from '../test/unit/server/serve-process.ts';
import { printRow } from './fleets/measure.ts';
import { dumpFile } from './lib/generated-dump.ts';
import { cpuSeconds } from './lib/measured-server.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '701' },
    cap: { type: 'string', default: '10' },
    parts: { type: 'string', default: 'small,limit,gap,repeat' },
  },
});
assert.equal(positionals.length, 1, 'Name the folder of the baseline checkout.');
const seed = Number(values.seed);
const root = join(import.meta.dirname, '..');
const [CURRENT, BASELINE] = [root, positionals[0]].map((each) => resolve(each, 'client/kubectl-restow.ts'));
const folder = mkdtempSync(join(tmpdir(), 'restow-bench-'));
process.once('exit', () => rmSync(folder, { recursive: true }));

/** Pods, nodes and flags. */
const SWEEP = [
  '1 2',
  '4 3 --catalog',
  '7 9',
  '11 5',
  '12 8 --catalog --reserve none',
  '16 4 --catalog',
  '22 7',
  '30 10 --reserve none',
  '40 6 --catalog',
];

function argumentsOf(row: string): string[] {
  const [pods, nodes, ...flags] = row.split(' ');
  const file = join(folder, 'small.json');
  writeFileSync(file, JSON.stringify(smallCluster(Number(pods), Number(nodes), seed)));
  return [file, ...flags];
}

/** CPU seconds of the child processes that have ended. */
function childSeconds(): number {
  return (
    sum(readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ').slice(13, 15).map(Number)) / 100
  );
}

/** `bills` has the monthly cost of each step, and is empty if the command was given up. */
function report(
  bin: string,
  args: string[],
  capSeconds = 0,
): { cpu: number; seconds: number; bills: number[] } {
  const [cpu, start] = [childSeconds(), performance.now()];
  const limits = { timeout: 1_000 * capSeconds, killSignal: 'SIGKILL', maxBuffer: 2 ** 28 } as const;
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [bin, 'plan', ...args, '-o', 'report'],
    limits,
  );
  assert.ok(status === 0 || (status === null && capSeconds > 0), String(stderr));
  const steps: Report['steps'] = status === 0 ? JSON.parse(String(stdout)).steps : [];
  const bills = steps.flatMap(({ monthlyCost }) => (monthlyCost ? Number(monthlyCost) : []));
  return { cpu: childSeconds() - cpu, seconds: (performance.now() - start) / 1_000, bills };
}

function small(): void {
  const example = [join(root, 'examples/cluster/objects.json')];
  // The first run also fills the caches of the file system and the compiler.
  const [now, before] = [CURRENT, BASELINE].map((bin) =>
    Math.min(report(bin, example).cpu, report(bin, example).cpu),
  );
  printRow('Pods, nodes', 'CPU s', 'Times the example', 'Baseline CPU s', 'Bills against baseline, %');
  const changes: number[] = [];
  for (const row of SWEEP) {
    const args = argumentsOf(row);
    const [ours, theirs] = [report(CURRENT, args), report(BASELINE, args, Number(values.cap))];
    const change = 100 * (sum(ours.bills) / sum(theirs.bills) - 1);
    const isCompared = theirs.bills.length > 0;
    if (isCompared) changes.push(change);
    printRow(
      row,
      ours.cpu,
      ours.cpu / now,
      ...(isCompared ? [theirs.cpu, change] : [`over ${theirs.cpu.toFixed(0)}`, '']),
    );
  }
  console.log(
    `Bills change by ${(sum(changes) / changes.length).toFixed(2)} % in the mean of ${changes.length} reports.`,
  );
  console.log(
    `The example takes ${now.toFixed(2)} CPU s, ${(now / before).toFixed(2)} times the baseline's.`,
  );
}

function limit(): void {
  printRow('Pods, nodes', 'Seconds with --time-limit 2s');
  for (const row of SWEEP.filter((each) => each.includes('--')))
    printRow(row, report(CURRENT, [...argumentsOf(row), '--time-limit', '2s']).seconds);
}

async function gap(): Promise<void> {
  printRow('Nodes', 'Main thread s', 'With gap=1%', 'Ratio', 'Bill, %');
  const ratios: number[] = [];
  // Otherwise the first row would pay for compiling the solver.
  await plan(fleetSnapshot(drawFleet(30, seed - 1, { hasRules: true })), { workLimit: 500_000 });
  for (const [i, nodes] of [30, 40, 60, 80, 100, 150, 300].entries()) {
    const snapshot = fleetSnapshot(drawFleet(nodes, seed + i, { hasRules: i % 2 === 1 }));
    const timed = async (options: Options): Promise<[seconds: number, bill: number]> => {
      const start = process.threadCpuUsage();
      const { cost } = await plan(snapshot, options);
      const { user, system } = process.threadCpuUsage(start);
      return [(user + system) / 1e6, Number(cost.after)];
    };
    const [[quick, quickBill], [usual, usualBill]] = [await timed({ gap: '1%' }), await timed({})];
    ratios.push(quick / usual);
    printRow(nodes, usual, quick, quick / usual, 100 * (quickBill / usualBill - 1));
  }
  console.log(`The median ratio is ${ratios.sort((a, b) => a - b)[ratios.length >> 1].toFixed(2)}.`);
}

async function repeat(): Promise<void> {
  const body = readFileSync(await dumpFile('40', folder));
  const paths = ['plans', 'plans?scores=true', 'scores', 'reports?steps=none'];
  const repeats = 3;
  async function secondsOf(bin: string): Promise<number[]> {
    const server = await startServeProcess({
      bin,
      port: await freePort(),
      state: mkdtempSync(join(folder, 'data')),
    });
    const seconds: number[] = [];
    for (const path of paths) {
      const post = async (): Promise<void> => {
        const response = await fetch(`${server.url}/v1/${path}`, { method: 'POST', body });
        assert.equal(response.status, 200, await response.text());
      };
      await post();
      const start = cpuSeconds(server.pid());
      for (let i = 0; i < repeats; i++) await post();
      seconds.push((cpuSeconds(server.pid()) - start) / repeats);
    }
    await server.stop();
    return seconds;
  }
  const [ours, theirs] = [await secondsOf(CURRENT), await secondsOf(BASELINE)];
  printRow(`Repeated dump of ${(body.length / 1e6).toFixed(0)} MB`, 'CPU s', 'Baseline CPU s', 'Ratio');
  for (const [i, path] of paths.entries()) printRow(path, ours[i], theirs[i], ours[i] / theirs[i]);
}

for (const [name, part] of Object.entries({ small, limit, gap, repeat })) {
  if (!values.parts.split(',').includes(name)) continue;
  await part();
  console.log();
}
