import { appendFileSync, copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DEFAULT_POLICY } from '../../client/agent/config.ts';
import { parseDuration } from '../../src/kubernetes/input/duration.ts';
import { random } from '../../test/generate/random.ts';
import { runContainer } from '../../test/suites/cluster/agent/chart.ts';
import { TYPE_LABEL } from '../../test/suites/cluster/karpenter.ts';
import { startCluster, WITHOUT_POLICIES } from '../../test/suites/cluster/start.ts';
import { provideVolumes } from '../../test/suites/cluster/volumes.ts';
import { HOUR } from '../../test/suites/simulated/events.ts';
import type { App } from '../../test/suites/simulated/ordinary/apps.ts';
import { scheduleChurn } from '../../test/suites/simulated/ordinary/churn.ts';
import type { OrdinaryCluster } from '../../test/suites/simulated/ordinary/cluster.ts';
import { START } from '../../test/suites/simulated/ordinary/draw.ts';
import { TYPES } from '../../test/suites/simulated/ordinary/placement.ts';
import {
  type AutoscalerName,
  policyBeside,
  valuesFile,
} from '../../test/suites/simulated/ordinary/values.ts';
import { startAgent } from './agent.ts';
import { asOffered, type Consolidation, underClusterAutoscaler, underKarpenter } from './autoscalers.ts';
import type { Case } from './cases.ts';
import { Cloud } from './cloud.ts';
import { Meter, type Totals } from './meter.ts';
import { create, createAll, update } from './workloads.ts';

export interface Side {
  readonly hasAgent?: boolean;
  /** Cluster Autoscaler's utilization threshold. */
  readonly threshold?: number;
  /** The scheduler's scoring strategy, if it is not the default. */
  readonly scoring?: 'MostAllocated';
  readonly consolidation?: Consolidation;
  /** More chart values, as `helm --set` takes them. */
  readonly values?: readonly string[];
  /** Whether the autoscaler is alone for the first half of the run. */
  readonly startsLate?: boolean;
}

export interface Playing extends Side {
  readonly hours: number;
  /** Simulated seconds per real one. */
  readonly speed: number;
  /** The path of Cluster Autoscaler. Without it, Karpenter runs. */
  readonly program: string | undefined;
  /** The agent's work limit. Without it, the autoscaler is alone. */
  readonly workLimit: number | undefined;
  /** Where to keep the logs, without an extension. */
  readonly name: string;
}

export interface Played extends Totals {
  /** The saving per hour that each of the agent's runs reported at its end. */
  readonly reported: number[];
  /** The hourly prices of the nodes that the agent later reported as gone. */
  readonly gone?: number[];
  readonly nodes: Pick<Cloud, 'removed' | 'added' | 'cordoned'>;
  /** The machine's load average at the end. */
  readonly load: number;
}

/** The chart values that differ from the values file: the agent's timers run on the benchmark's clock. */
function valuesFor({ speed, workLimit, values = [] }: Playing, autoscaler: AutoscalerName): string {
  const policy = {
    ...DEFAULT_POLICY,
    removalTimeout: '30m',
    ...policyBeside(autoscaler),
    workLimit,
  };
  const settings = Object.entries(policy).map(([key, value]) => {
    const duration = parseDuration(`${value}`);
    return `agent.config.policy.${key}=${duration === undefined ? value : `${duration / speed / 1000}s`}`;
  });
  return [...settings, ...values].join();
}

/** Plays a case on a fresh control plane. */
export async function play(played: Case, playing: Playing): Promise<Played> {
  const { start, churnSeed } = played;
  const { hours, speed, program, threshold, scoring, workLimit, name } = playing;
  start.playEvents();
  start.reconcile();
  const types = [
    ...new Set([...(program ? [] : TYPES), ...start.hosts.map(({ type }) => type), ...played.pools.values()]),
  ];
  const priceOf = (labels?: Record<string, string>) =>
    types.find(({ name }) => name === labels?.[TYPE_LABEL])?.price ?? Number.NaN;
  const pluginConfig = [{ name: 'NodeResourcesFit', args: { scoringStrategy: { type: scoring } } }];
  const cluster = await startCluster({
    ...WITHOUT_POLICIES,
    silence: 3600,
    ...(scoring && { profiles: [{ schedulerName: 'default-scheduler', pluginConfig }] }),
  });
  const { api } = cluster;
  const stops: (() => void)[] = [];
  try {
    const autoscaler = await (program
      ? underClusterAutoscaler(cluster, played, speed, program, threshold)
      : underKarpenter(cluster, played, speed, playing.consolidation));
    await createAll(cluster, start, autoscaler.realName, speed);
    stops.push(await provideVolumes(api));
    const beside = program ? 'cluster-autoscaler' : 'karpenter';
    const release =
      workLimit &&
      (await startAgent(cluster, types.map(asOffered), valuesFile(beside), valuesFor(playing, beside)));
    if (release) await runContainer(cluster, 'restow-sweeper');
    const [meter, cloud] = [new Meter(speed, priceOf), new Cloud()];
    writeFileSync(`${name}.log`, '');
    const say = (line: string) =>
      appendFileSync(
        `${name}.log`,
        `${(60 * meter.hour).toFixed(1)} ${meter.totals.bills.at(-1)?.[1].toFixed(3)} ${line}\n`,
      );
    stops.push(await cloud.start(api, speed, priceOf, say));
    await autoscaler.release();
    stops.push(await meter.start(api));
    let releaseAt = playing.startsLate ? hours / 2 : 0;
    const agenda: { at: number; act: () => void }[] = [];
    const after = (at: number, act: () => void): void => void agenda.push({ at, act });
    if (churnSeed !== undefined)
      scheduleChurn(
        { apps: start.apps, after } as OrdinaryCluster,
        random(churnSeed),
        START,
        hours * HOUR,
        !played.scenario?.isQuiet,
      );
    agenda.sort((a, b) => a.at - b.at);
    const stateOf = ({ replicas, revision }: App) => `${replicas} replicas of revision ${revision}`;
    const written = new Map(Array.from(start.apps.values(), (app) => [app, stateOf(app)]));
    let said: string[] = [];
    for (; meter.hour < hours; await sleep(250)) {
      while (agenda.length > 0 && agenda[0].at <= meter.hour * HOUR) agenda.shift()?.act();
      for (const app of start.apps.values()) {
        meter.expect(app.name, app.replicas);
        if (written.get(app) === stateOf(app)) continue;
        await (written.has(app) ? update : create)(api, app, speed);
        written.set(app, stateOf(app));
        say(`${app.name} has ${stateOf(app)}, ${app.cpu}m each`);
      }
      if (!release) continue;
      if (meter.hour >= releaseAt) {
        releaseAt = Infinity;
        await release();
      }
      const lines = readFileSync(join(cluster.folder, 'restow-agent.log'), 'utf8').split('\n').slice(0, -1);
      for (const line of lines.slice(said.length)) say(`agent: ${line}`);
      said = lines;
    }
    const ends = said
      .join('\n')
      .matchAll(/(?:Done|Incomplete): .*\n.* promised, (\S+) (?:expected|achieved)/g);
    const { removed, added, cordoned } = cloud;
    return {
      ...meter.totals,
      reported: Array.from(ends, ([, amount]) => Number(amount)),
      gone: Array.from(said.join('\n').matchAll(/Gone: .* priced at (\S+)/g), ([, price]) => Number(price)),
      nodes: { removed, added, cordoned },
      load: loadavg()[2],
    };
  } finally {
    for (const stop of stops) stop();
    for (const log of ['restow-agent.log', 'restow-sweeper.log', 'karpenter.log', 'cluster-autoscaler.log'])
      if (existsSync(join(cluster.folder, log))) copyFileSync(join(cluster.folder, log), `${name}.${log}`);
    await cluster.stop();
  }
}
