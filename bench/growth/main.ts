/**
 * `npm run bench -- growth [BASELINE] [--parts ratios,ties,sizes,worker] [--seed N] [--results FOLDER]`: time and memory
 * with many calls or nodes, optionally beside the checkout BASELINE. Finished runs are kept until the code changes.
 */
import assert from 'node:assert/strict';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { WORKER_LIMITS } from '../../src/platform/settings.ts';
import { sum } from '../../src/solver/core/sum.ts';
import { fleetSnapshot } from '../../test/generate/fleet.ts';
import { afterOutage, everyTenthNode, grownFleet, withHub, withTeams } from '../../test/generate/grown.ts';
import { deployment, node } from '../../test/unit/kubernetes/objects.ts';
import { printRow } from '../fleets/measure.ts';
import { clusterSnapshot } from '../lib/cluster-snapshot.ts';
import { Checkout, type Planned } from './checkout.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    parts: { type: 'string', default: 'ratios,ties,sizes,worker' },
    seed: { type: 'string', default: '801' },
    results: { type: 'string', default: join(homedir(), '.cache/restow/growth') },
  },
});
assert.ok(positionals.length <= 1, 'Name at most one baseline checkout.');
const seed = Number(values.seed);
const checkouts = [join(import.meta.dirname, '../..'), ...positionals].map(
  (root) => new Checkout(root, join(values.results, values.seed)),
);
const [current] = checkouts;

const evacuation = (snapshot: Snapshot): object => ({
  snapshot,
  options: { evacuate: { nodes: everyTenthNode(snapshot) } },
});
const plain = (nodes: number): Snapshot => fleetSnapshot(grownFleet(nodes, seed));
const teams = (nodes: number, own = seed): Snapshot => withTeams(grownFleet(nodes, own), own);
/** A figure, and in brackets that of the baseline. */
const beside = ([ours, theirs]: number[], digits = 0): string =>
  ours.toFixed(digits) + (theirs === undefined ? '' : ` (${theirs.toFixed(digits)})`);
const ratio = ([ours, theirs]: number[]): string => (theirs === undefined ? '' : (ours / theirs).toFixed(2));

function printHead(...cells: string[]): void {
  printRow(...cells);
  printRow(...cells.map(() => '---'));
}

function ratios(): void {
  printHead('300 nodes', 'CPU s', 'Ratio', 'Bill', 'Gap, %', 'Communication');
  const compare = (title: string, runs: Planned[][]): void => {
    const means = (key: Exclude<keyof Planned, 'stoppedBy'>): number[] =>
      checkouts.map((_, side) => sum(runs.map((pair) => pair[side][key])) / runs.length);
    const cpu = means('cpu');
    printRow(
      title,
      beside(cpu, 1),
      ratio(cpu),
      beside(means('bill'), 2),
      beside(means('gapPercent'), 1),
      beside(means('communication'), 3),
    );
  };
  const hub = (): Snapshot => withHub(grownFleet(300, seed), seed, 'same-zone');
  const ofTeams = (...flags: string[]): Planned[][] =>
    [0, 1].map((i) => checkouts.map((each) => each.plan(`teams ${i}`, () => teams(300, seed + i), ...flags)));
  compare('Hub', [checkouts.map((each) => each.plan('hub', hub))]);
  compare('Teams', ofTeams());
  compare('Teams, `--gap 2%`', ofTeams('--gap', '2%'));
  const { seconds } = current.plan('hub', hub, '--time-limit', '5s');
  console.log(`\nWith --time-limit 5s, the hub ends after ${seconds.toFixed(1)} s.`);
  const cpu = checkouts.map((each) => each.version().cpu);
  console.log(`--version takes ${beside(cpu, 2)} CPU s.`);
}

function ties(): void {
  printHead('Nodes', 'Most drained pods on one node');
  for (const nodes of [700, 800]) {
    const runs = checkouts.map((each) => each.plan(`evacuate ${nodes}`, () => evacuation(plain(nodes))));
    printRow(nodes, beside(runs.map(({ mostArrivals }) => mostArrivals)));
  }
  const runs = checkouts.map((each) => each.plan('teams at 800', () => teams(800)));
  const [left, cpu] = [
    beside(
      runs.map((run) => run.communication),
      3,
    ),
    beside(
      runs.map((run) => run.cpu),
      1,
    ),
  ];
  console.log(`\nTeams on 800 nodes: communication ${left}, ${cpu} CPU s.`);
}

function dump(nodes: number): object {
  const { machines, services } = grownFleet(nodes, seed);
  const labels = {
    'node.kubernetes.io/instance-type': 'm5.8xlarge',
    'topology.kubernetes.io/region': 'us-east-1',
  };
  const items = [
    ...machines.map(({ name }) => node(name, { cpu: '32', memory: '120Gi' }, { labels })),
    ...services.flatMap(({ name, on }) =>
      deployment(
        name,
        on.map((machine) => machine.name),
      ),
    ),
  ];
  return { apiVersion: 'v1', kind: 'List', items };
}

function sizes(): void {
  printHead('Request', 'Nodes', 'CPU s', 'Peak MiB', 'Moves', 'Most on one node', 'Stopped by');
  const requests = {
    evacuate: (nodes: number) => evacuation(plain(nodes)),
    rebalance: (nodes: number) => ({ snapshot: afterOutage(nodes, seed), options: { rebalance: true } }),
  };
  for (const [name, request] of Object.entries(requests))
    for (const nodes of [100, 1000, 5000]) {
      const { cpu, mib, moves, mostArrivals, stoppedBy } = current.plan(`${name} ${nodes}`, () =>
        request(nodes),
      );
      printRow(name, nodes, cpu.toFixed(1), mib, moves, mostArrivals, stoppedBy);
    }
  const runs = checkouts.map((each) => each.report('dump', () => dump(5000), '--evacuate', 'node-7'));
  const [cpu, mib] = [
    beside(
      runs.map((run) => run.cpu),
      1,
    ),
    beside(runs.map((run) => run.mib)),
  ];
  console.log(`\nOne node of a dump of 5,000: ${cpu} CPU s, ${mib} MiB.`);
}

/** The cluster with calls that fills most of the largest body. */
function largestBody(): Snapshot {
  const bytesPerNode = JSON.stringify(teams(2000)).length / 2000;
  return teams(Math.floor((0.97 * WORKER_LIMITS.maxBodyBytes) / bytesPerNode));
}

function worker(): void {
  printHead('Snapshot', 'Nodes', 'Body, MiB', 'Live MiB: evacuate', 'Live MiB: save');
  const snapshots = {
    'Largest body': largestBody(),
    'Most replicas': clusterSnapshot({ seed, nodes: 5000, replicas: 0.99 * WORKER_LIMITS.maxReplicas }),
  };
  for (const [name, snapshot] of Object.entries(snapshots)) {
    const live = [{ evacuate: { nodes: everyTenthNode(snapshot) } }, {}].map((options, i) => {
      const request = (): object => ({ snapshot, options: { ...options, workLimit: 1_000_000 } });
      return current.liveMib(`${name} ${i}`, request);
    });
    printRow(name, snapshot.nodes.length, JSON.stringify(snapshot).length / 2 ** 20, ...live);
  }
}

for (const [name, part] of Object.entries({ ratios, ties, sizes, worker })) {
  if (!values.parts.split(',').includes(name)) continue;
  part();
  console.log();
}
