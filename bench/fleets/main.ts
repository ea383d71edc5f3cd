/**
 * `npm run bench -- fleets [quality|peers|scale|alibaba|paper] [--nodes 8,40] [--seeds 2] [--first-seed N]`: the default
 * strategy on clusters with many small pods. Seeds derive from the commit.
 * bench/README.md has the methods.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { drawFleet, fleetSnapshot } from '../../test/generate/fleet.ts';
import { ASKED, LARGE, paperInstance, SMALL } from '../exact/instance.ts';
import { measuredCommit, seedsOf } from '../exact/seeds.ts';
import { missingData, OUTSIDE_DATA } from '../lib/outside-data.ts';
import { alibabaSnapshot } from './alibaba.ts';
import { measure, printRow, stopwatch } from './measure.ts';
import { peers } from './peers.ts';
import { quality } from './quality.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    nodes: { type: 'string' },
    seeds: { type: 'string', default: '2' },
    'first-seed': { type: 'string' },
  },
});
const first = Number(values['first-seed'] ?? seedsOf(measuredCommit(), 'fleets', 1)[0]);
const seeds = Array.from({ length: Number(values.seeds) }, (_, i) => first + i);
const sizes = values.nodes?.split(',').map(Number);

/** About 30 pods a node. Live memory is heap and array buffers after a collection, whose time is not counted. */
async function scale(): Promise<void> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  printRow('nodes', 'kind', 'movable pods', 'gap %', 'work', 'CPU s', 'live MiB');
  for (const hasRules of [false, true]) {
    for (const nodes of sizes ?? [500, 5000]) {
      const snapshot = fleetSnapshot(drawFleet(nodes, first, { hasRules, cores: [16] }));
      let [steps, live, collecting] = [0, 0, 0];
      const { plan, gap, seconds } = await measure(snapshot, {}, () => {
        if (steps++ % 6 > 0) return undefined;
        const elapsed = stopwatch();
        // Array buffers are freed by the collection after the one that finds them.
        collect();
        collect();
        const { heapUsed, arrayBuffers } = process.memoryUsage();
        live = Math.max(live, Math.round((heapUsed + arrayBuffers) / 2 ** 20));
        collecting += elapsed();
        return undefined;
      });
      printRow(
        nodes,
        hasRules ? 'rules' : 'plain',
        plan.options.maxMoves,
        gap,
        plan.work,
        seconds - collecting,
        live,
      );
    }
  }
}

async function alibaba(): Promise<void> {
  const folder = join(OUTSIDE_DATA, 'alibaba');
  if (!existsSync(folder)) return console.log(missingData('alibaba'));
  printRow('pods', 'saving %', 'gap %', 'CPU s');
  for (const seed of seeds) {
    const { plan, gap, seconds } = await measure(alibabaSnapshot(folder, seed), {});
    printRow(plan.options.maxMoves, plan.cost.savedPercent, gap, seconds);
  }
}

/** The paper's instances, beside `exact` alone. */
async function paper(): Promise<void> {
  printRow('nodes', 'instances', 'auto proved', 'CPU s', 'exact proved', 'CPU s');
  for (const size of [SMALL, LARGE]) {
    const instances = [2, 3, 4, 5].flatMap((locations) =>
      seeds.map((seed) => paperInstance(size, locations, seed)),
    );
    const totals = { auto: [0, 0], exact: [0, 0] };
    for (const { snapshot } of instances) {
      for (const strategy of ['auto', 'exact'] as const) {
        const { plan, seconds } = await measure(snapshot, { ...ASKED, strategy });
        totals[strategy][0] += Number(plan.status === 'optimal');
        totals[strategy][1] += seconds;
      }
    }
    printRow(size.nodes, instances.length, ...totals.auto, ...totals.exact);
  }
}

const PARTS: Record<string, () => Promise<unknown>> = {
  quality: () => quality(sizes ?? [8, 15, 40, 120, 400, 1000], seeds),
  peers: () => peers(sizes ?? [8, 15, 40, 120], seeds),
  scale,
  alibaba,
  paper,
};

console.log(`--first-seed ${first}`);
for (const name of positionals.length > 0 ? positionals : ['quality']) {
  if (!Object.hasOwn(PARTS, name)) throw new Error(`${name} is not one of ${Object.keys(PARTS).join(', ')}`);
  if ((await PARTS[name]()) === false) process.exitCode = 1;
}
