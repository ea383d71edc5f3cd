/**
 * `npm run bench -- requests`: the requests that are lost while pods move between real nodes. bench/methods.md
 * has the method. Finished rounds are kept in .tmp/requests until the code changes.
 */

import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Deployment } from 'kubernetes-types/apps/v1';
import { textTable } from '../client/terminal/text-table.ts';
import { RealCluster, ROOT } from '../test/suites/real-nodes/cluster.ts';
import { CONNECTIONS, type Tally, withRequests } from '../test/suites/real-nodes/requests.ts';
import {
  clear,
  deploy,
  otherNode,
  planDrain,
  settle,
  type Workload,
} from '../test/suites/real-nodes/workloads.ts';
import { ownDigest } from './lib/code-digest.ts';

const SINGLES = Array.from({ length: 10 }, (_, i) => ({ name: `single-${i}`, startSeconds: i > 0 ? 0 : 10 }));
/** The workloads of each row of the result. */
const ROWS: Readonly<Record<string, readonly Workload[]>> = {
  'Protected, 1 replica': SINGLES,
  'Protected, 2 replicas': [{ name: 'pair', replicas: 2 }],
  'No draining': [{ name: 'no-draining', drainSeconds: 0 }],
  'No draining, no preStop': [{ name: 'no-prestop', drainSeconds: 0, preStopSeconds: 0 }],
  'No probe': [{ name: 'no-probe', hasProbe: false, startSeconds: 10 }],
  'StatefulSet, 1 replica': [{ name: 'store', kind: 'StatefulSet' }],
  'StatefulSet, 2 replicas': [{ name: 'stores', kind: 'StatefulSet', replicas: 2 }],
};
/** The first rounds move only the protected single replicas. The others move one of them and all other rows. */
const ROUNDS_OF_SINGLES = 3;
const ROUNDS = ['adopt', 'scale', 'adopt', 'scale', 'drain', 'restart', 'adopt'] as const;
type Method = (typeof ROUNDS)[number];
const FOLDER = join(ROOT, '.tmp/requests', ownDigest());

interface Round {
  readonly method: Method;
  readonly seconds: number;
  /** The cores that processes outside the benchmark used, on average. */
  readonly otherLoad: number;
  readonly tallies: readonly Tally[];
}

/** CPU seconds of processes outside the sandbox, plus a constant. The sandbox's /proc lists only its own processes. */
function otherCpuSeconds(): number {
  const sum = (fields: string[]) => fields.reduce((total, ticks) => total + Number(ticks), 0);
  const all = sum(readFileSync('/proc/stat', 'utf8').split(/ +/).slice(1, 4));
  const own = globSync('/proc/[0-9]*/stat').flatMap((file) =>
    existsSync(file) ? readFileSync(file, 'utf8').split(') ')[1].split(' ').slice(11, 15) : [],
  );
  return (all - sum(own)) / 100;
}

/** Beside other work the guests stall, and requests time out whether or not a pod moves. */
async function awaitIdleCores(): Promise<void> {
  for (let isFirst = true; ; isFirst = false) {
    const before = otherCpuSeconds();
    await sleep(3_000);
    if ((otherCpuSeconds() - before) / 3 < 0.3) return;
    if (isFirst) console.error('Waiting for other work on this machine to end.');
  }
}

/** Prepares to move all pods off a node. @returns the action to measure */
async function prepare(cluster: RealCluster, method: Method, node: string): Promise<() => Promise<unknown>> {
  if (method === 'drain') return () => cluster.kubectl(`drain ${node}`);
  if (method !== 'restart') return (await planDrain(cluster, node, method)).apply;
  await cluster.kubectl(`cordon ${node}`);
  return () => cluster.kubectl('rollout restart deployments,statefulsets');
}

async function play(cluster: RealCluster, round: number, node: string): Promise<Round> {
  const method = ROUNDS[round];
  const others = SINGLES.slice(1).map(({ name }) => name);
  const workloads =
    round < ROUNDS_OF_SINGLES
      ? SINGLES
      : Object.values(ROWS)
          .flat()
          .filter(({ name }) => !others.includes(name));
  if (round === ROUNDS_OF_SINGLES) await clear(cluster);
  await deploy(cluster, workloads, node);
  const action = await prepare(cluster, method, node);
  await awaitIdleCores();
  const generation = async () =>
    (await cluster.api.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/single-0')).metadata
      ?.generation;
  const [before, started, cpu] = [await generation(), performance.now(), otherCpuSeconds()];
  const tallies = await withRequests(cluster, workloads, async () => {
    await action();
    await settle(cluster, workloads, otherNode(node));
  });
  const isDeploymentChanged = before !== (await generation());
  if (isDeploymentChanged !== (method === 'scale' || method === 'restart'))
    throw new Error(`the pods did not move by ${method}`);
  const seconds = (performance.now() - started) / 1000;
  return { method, seconds, otherLoad: (otherCpuSeconds() - cpu) / seconds, tallies };
}

function table(rounds: readonly Round[]): string[] {
  const rows = Object.entries(ROWS).flatMap(([row, workloads]) =>
    [...Map.groupBy(rounds, ({ method }) => method)].flatMap(([method, some]) => {
      const tallies = some
        .flatMap((round) => round.tallies)
        .filter(({ workload }) => workloads.some(({ name }) => name === workload));
      const moves = (tallies.length / CONNECTIONS.length) * (workloads[0].replicas ?? 1);
      const cells = CONNECTIONS.map((kind) => {
        const own = tallies.filter(({ connection }) => connection === kind);
        return `${own.flatMap(({ errors }) => errors).length} of ${own.reduce((sum, { sent }) => sum + sent, 0)}`;
      });
      return tallies.length > 0 ? [[row, method, `${moves}`, ...cells]] : [];
    }),
  );
  return textTable([['Workload', 'Method', 'Moves', 'Lost, new', 'Lost, kept alive'], ...rows]);
}

const fileOf = (round: number) => join(FOLDER, `${round}.json`);
const open = [...ROUNDS.keys()].filter((round) => !existsSync(fileOf(round)));
if (open.length > 0) {
  const cluster = await RealCluster.start();
  mkdirSync(FOLDER, { recursive: true });
  for (const [i, round] of open.entries()) {
    const played = await play(cluster, round, `node-${1 + (i % 2)}`);
    writeFileSync(fileOf(round), JSON.stringify(played));
    console.error(`Round ${round + 1} of ${ROUNDS.length} is done.`);
  }
}
const rounds = ROUNDS.map((_, round): Round => JSON.parse(readFileSync(fileOf(round), 'utf8')));
console.log(table(rounds).join('\n'));
for (const { method, seconds, otherLoad } of rounds)
  console.log(`${method}: ${seconds.toFixed(0)} s, while other processes used ${otherLoad.toFixed(2)} cores`);
process.exit();
