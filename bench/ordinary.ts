/** `npm run bench -- ordinary`: the agent beside models of both autoscalers. bench/results/ordinary.md has the method. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { oneOf, readFlags } from '../client/terminal/flags.ts';
import { playDay, type Scenario } from '../test/weeks/ordinary/day.ts';
import { guidedPolicy } from '../test/weeks/ordinary/guide.ts';
import type { Metered } from '../test/weeks/ordinary/meter.ts';
import { printRow } from './fleets/measure.ts';

const { values } = readFlags(process.argv.slice(2), {
  autoscaler: { type: 'string', default: 'karpenter' },
  // Each cluster as NODES, or NODES:FIXED with the size of a pool that no autoscaler manages.
  nodes: { type: 'string', default: '12,14:3,15,17,18:3,20,22:4,24' },
  seed: { type: 'string', default: '500' },
  'churn-seed': { type: 'string', default: '0' },
  hours: { type: 'string', default: '24' },
  'work-limit': { type: 'string', default: '500000' },
  quiet: { type: 'boolean', default: false },
  policy: { type: 'string', default: '{}' },
  results: { type: 'string', default: join(homedir(), '.cache/restow/ordinary') },
  verbose: { type: 'boolean' },
});
const autoscaler = oneOf('autoscaler', values.autoscaler, ['karpenter', 'cluster-autoscaler'] as const);
const policy = {
  ...guidedPolicy(autoscaler),
  workLimit: Number(values['work-limit']),
  ...JSON.parse(values.policy),
};
mkdirSync(values.results, { recursive: true });

/** Plays a scenario, unless its result is on disk. */
async function resultOf(scenario: Scenario): Promise<Metered> {
  const file = join(
    values.results,
    `${JSON.stringify(Object.values(scenario)).replaceAll(/[^\w.]+/g, '-')}.json`,
  );
  if (!existsSync(file))
    writeFileSync(
      file,
      JSON.stringify(await playDay(scenario, values.verbose ? console.log : () => undefined)),
    );
  return JSON.parse(readFileSync(file, 'utf8'));
}

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;
const changes: number[] = [];
printRow(
  'Nodes',
  'Fixed',
  "Restow's cost",
  'Threshold 0.8',
  'Lower bound',
  'Restarts',
  'Seconds Pending',
  'Outages',
  'Runs (misreported)',
);
for (const cluster of values.nodes.split(',')) {
  const [nodes, fixed = 0] = cluster.split(':').map(Number);
  const scenario = {
    ...{
      autoscaler,
      nodes,
      fixed,
      seed: Number(values.seed) + nodes,
      churnSeed: Number(values['churn-seed']),
    },
    ...{ hours: Number(values.hours), isQuiet: values.quiet },
  };
  const alone = await resultOf(scenario);
  const tuned = autoscaler === 'cluster-autoscaler' && (await resultOf({ ...scenario, tuning: 0.8 }));
  const both = await resultOf({ ...scenario, policy });
  changes.push(both.cost / alone.cost - 1);
  printRow(
    nodes,
    fixed,
    ...[both.cost, tuned ? tuned.cost : 0, alone.bound].map((cost) =>
      cost ? percent(cost / alone.cost - 1) : '',
    ),
    `${alone.evictions} / ${both.evictions + both.moves} (${both.moves})`,
    `${alone.pendingSeconds} / ${both.pendingSeconds}`,
    `${alone.outages} / ${both.outages} (${both.ownOutages})`,
    `${both.runs} (${both.misreported})`,
  );
}
changes.sort((a, b) => a - b);
const median = (changes[changes.length >> 1] + changes[(changes.length - 1) >> 1]) / 2;
const mean = changes.reduce((sum, each) => sum + each, 0) / changes.length;
console.log(`Mean ${percent(mean)}, median ${percent(median)}, worst ${percent(Math.max(...changes))}`);
