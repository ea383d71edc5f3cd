/** A week of rollouts under a steady load, on a fixed fleet in three zones. One run takes all of the saving that lasts. */
import assert from 'node:assert/strict';
import { random } from '../../generate/random.ts';
import { clock, SimulatedAgent, settle } from './agent.ts';
import { isUp, MINUTE } from './cluster.ts';
import { DAY, HOUR } from './events.ts';
import { app } from './ordinary/apps.ts';
import { TroubledCluster } from './troubled-cluster.ts';

const START = Date.parse('2026-01-05T00:00Z');
const NODES = 18;
/** The pods request this share of the CPU. */
const LOAD = 0.4;

/** Every workload rolls once a day, and a person removes the cordoned nodes at midnight. @returns the figures of the week */
export async function playSteadyWeek(
  seed: number,
  days: number,
  log: (line: string) => void,
): Promise<string> {
  const draw = random(seed);
  clock.now = START;
  const cluster = new TroubledCluster(draw, false);
  const { store, apps } = cluster;
  for (let i = 0; i < NODES; i++) cluster.addNode(4);
  for (let left = LOAD * NODES * 4000; left > 0;) {
    const replicas = draw.int(1, 4);
    const cpu = draw.pick([100, 250, 500, 1000]);
    apps.set(`app${apps.size}`, app(`app${apps.size}`, replicas, cpu, 64));
    left -= replicas * cpu;
  }
  for (let day = 0; day < days; day++) {
    for (const each of apps.values())
      cluster.after(day * DAY + draw.int(8, 17) * HOUR, () => each.revision++);
    cluster.after((day + 1) * DAY - MINUTE, () => {
      for (const { node, pods } of cluster.hosts)
        if (node.spec?.unschedulable && pods.length === 0) store.remove(node);
    });
  }
  const moveHours: number[] = [];
  cluster.onMove = () => moveHours.push(Math.floor((clock.now - START) / HOUR));
  const say = (line: string): void => log(`${new Date().toISOString().slice(8, 19)} ${line}`);
  const config = { mode: 'automatic', policy: {} };
  const agent = new SimulatedAgent(store, config, say);
  cluster.after(5 * MINUTE, () => agent.restart());
  let seen = -1;
  while (clock.now < START + days * DAY) {
    if (cluster.nextEventAt <= clock.now) seen = -1;
    cluster.playEvents();
    seen = await settle(store, seen, () => cluster.reconcile());
    if (seen === store.changes) clock.advance(Math.min(clock.now + MINUTE, cluster.nextEventAt));
  }
  agent.stop();
  const { length: nodes } = cluster.nodes;
  const figures = JSON.stringify({ nodes, moves: moveHours.length, hours: [...new Set(moveHours)] });
  assert.ok(nodes < NODES && cluster.pods.every(isUp), `the agent saves: ${figures}`);
  assert.ok(
    moveHours.every((hour) => hour === 0),
    `no pod moves after the first run: ${figures}`,
  );
  return figures;
}
