import { reopenEmptied } from '../../../client/execute/nodes/emptied.ts';
import { random } from '../../generate/random.ts';
import { clock, SimulatedAgent, settle } from '../agent.ts';
import { MINUTE } from '../cluster.ts';
import { HOUR } from '../events.ts';
import { drawApps } from './apps.ts';
import { scheduleChurn } from './churn.ts';
import { OrdinaryCluster } from './cluster.ts';
import { ClusterAutoscaler } from './cluster-autoscaler.ts';
import { Karpenter } from './karpenter.ts';
import { Meter, type Metered, TICK_MS } from './meter.ts';
import { KARPENTER_POOL } from './objects.ts';
import { type MachineType, TYPES, ZONES } from './placement.ts';

const START = Date.parse('2026-01-05T05:00Z');
const typeNamed = (name: string) => TYPES.find((type) => type.name === name) as MachineType;
const GROUPS = new Map([
  ['general', typeNamed('m6a.xlarge')],
  ['large', typeNamed('m6a.2xlarge')],
]);

export interface Scenario {
  readonly seed: number;
  readonly churnSeed?: number;
  readonly nodes: number;
  /** How many of the nodes no autoscaler manages. */
  readonly fixed: number;
  readonly hours: number;
  readonly isQuiet?: boolean;
  readonly autoscaler: 'karpenter' | 'cluster-autoscaler';
  /** Karpenter's `consolidateAfter` in minutes, or Cluster Autoscaler's utilization threshold. */
  readonly tuning?: number | undefined;
  /** The agent's policy. Without one, the autoscaler is alone. */
  readonly policy?: object | undefined;
}

/** Plays an ordinary cluster under an autoscaler, and with the real agent beside it if there is a policy. */
export async function playDay(scenario: Scenario, log: (line: string) => void): Promise<Metered> {
  const { seed, churnSeed = 0, autoscaler, tuning, policy, hours } = scenario;
  clock.now = START - 5 * MINUTE;
  const cluster = drawCluster(scenario);
  const { store } = cluster;
  const meter = new Meter(cluster);
  const peer =
    autoscaler === 'karpenter'
      ? new Karpenter(cluster, (tuning ?? 0) * MINUTE)
      : new ClusterAutoscaler(cluster, GROUPS, tuning ?? 0.5);
  const say = (line: string): void => {
    meter.read(line);
    log(`${new Date().toISOString().slice(11, 19)} ${meter.bill.toFixed(2)} ${line}`);
  };
  const config = {
    mode: 'automatic',
    emptied: autoscaler,
    ...(autoscaler === 'karpenter' && { open: autoscaler }),
    policy,
  };
  const agent = policy && new SimulatedAgent(store, config, say);
  cluster.after(5 * MINUTE, () => {
    scheduleChurn(cluster, random(1000 * seed + churnSeed), hours * HOUR, !scenario.isQuiet);
    agent?.restart();
  });
  for (let tick = START, seen = -1; clock.now < START + hours * HOUR; ) {
    if (cluster.nextEventAt <= clock.now) seen = -1;
    cluster.playEvents();
    seen = await settle(store, seen, () => {
      cluster.reconcile();
      meter.watch();
    });
    if (clock.now >= tick) {
      tick += TICK_MS;
      if (agent) await reopenEmptied(store.kube, say);
      peer.tick();
      meter.sample();
    }
    if (seen === store.changes) clock.advance(Math.min(tick, cluster.nextEventAt));
  }
  agent?.stop();
  return { ...meter.metered, evictions: cluster.evictions };
}

function drawCluster({ seed, nodes, fixed, autoscaler }: Scenario): OrdinaryCluster {
  const draws = random(seed);
  const cluster = new OrdinaryCluster(random(seed + 1));
  const machines = Array.from({ length: nodes }, (_, i) => {
    const [group, type] = [...GROUPS][Number(draws.chance(0.2))];
    const pool = i < fixed ? 'fixed' : autoscaler === 'karpenter' ? KARPENTER_POOL : group;
    return { type, pool, zone: ZONES[i % ZONES.length] };
  });
  const millicores = machines.reduce((sum, { type }) => sum + type.cpu, 0);
  for (const app of draws.shuffled(drawApps(draws, millicores))) cluster.apps.set(app.name, app);
  for (const machine of machines) cluster.launch(machine, 0);
  return cluster;
}
