/** The two sides of the benchmark, as its clock sees them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_POLICY } from '../../client/agent/config.ts';
import type { Figures } from '../../client/agent/published.ts';
import { parseDuration } from '../../src/kubernetes/pods/duration.ts';
import type { History } from '../../src/planning/damping.ts';
import { CHART, helm, runContainer } from '../../test/cluster/agent/chart.ts';
import type { Api } from '../../test/cluster/api.ts';
import { priceFile } from '../../test/cluster/karpenter.ts';
import { until } from '../../test/cluster/scene.ts';
import type { Cluster } from '../../test/cluster/start.ts';
import { TYPES } from '../karpenter/clusters.ts';
import { NOMINATION_SECONDS } from './fast-karpenter.ts';
import type { Meter } from './meter.ts';

/** A tool reports its own progress, so a busy machine slows the benchmark without cutting the tool short. */
export interface Tool {
  /** Simulated hours for which it will do nothing in an unchanged cluster: 0 while it works, Infinity at rest. */
  idleHours(): Promise<number>;
  /** Called before a burst of changes. */
  hold(): Promise<void>;
  /** Lets its timers see skipped hours. */
  age(hours: number): Promise<void>;
}

const HOUR_MS = 3_600_000;
const QUIET_MS = 1_000;
const MAPS = '/api/v1/namespaces/restow-system/configmaps';
/** Single-node consolidation is the last method of a pass. */
const PASSES = /decision_evaluation_duration_seconds_count\{consolidation_type="single".*\} (\d+)/;

/** Karpenter is at rest after a whole pass over a quiet cluster. */
export function karpenterTool(metricsUrl: string, meter: Meter): Tool {
  let first = { changedAt: 0, passes: 0 };
  return {
    async idleHours() {
      const { changedAt } = meter;
      if (Date.now() - changedAt < NOMINATION_SECONDS * 1000) return 0;
      const passes = Number(PASSES.exec(await (await fetch(metricsUrl)).text())?.[1] ?? 0);
      if (first.changedAt !== changedAt) first = { changedAt, passes };
      // The first pass may have begun too early, and the decision of the second shows only after it has been counted.
      return passes >= first.passes + 3 && meter.changedAt === changedAt ? Infinity : 0;
    },
    hold: async () => undefined,
    age: async () => undefined,
  };
}

interface Ledger extends History {
  readonly order?: object;
  readonly backOffs?: readonly { readonly until: number }[];
  readonly moved?: readonly { readonly at: string }[];
}

/**
 * Installs the chart in automatic mode, and runs the agent's container as a process. The agent plans every real second, and the clock
 * skips the default interval after each cycle. The other timers keep their defaults, and see the skipped time through the ledger.
 * @param settings more chart values, as `helm --set` takes them
 */
export async function restowTool(cluster: Cluster, meter: Meter, settings?: string): Promise<Tool> {
  const { api } = cluster;
  const values = join(cluster.folder, 'values.json');
  writeFileSync(
    values,
    JSON.stringify({
      image: { repository: 'restow' },
      namespaces: ['*'],
      mode: 'automatic',
      karpenter: { enabled: true },
      sweeper: { replicas: 0 },
      agent: { replicas: 0, config: { policy: { interval: '1s' } } },
    }),
  );
  const flags = ['-f', values, '--set-file', `agent.prices=${priceFile(cluster, TYPES)}`];
  await helm(
    cluster,
    'install',
    'restow',
    CHART,
    '--create-namespace',
    ...flags,
    ...(settings ? ['--set', settings] : []),
  );
  await runContainer(cluster, 'restow-agent');
  const [interval, cooldown] = [DEFAULT_POLICY.interval, DEFAULT_POLICY.cooldown].map(
    (text) => parseDuration(text) ?? 0,
  );
  let agedAt = 0;
  let isHeld = false;
  const setHeld = async (value: boolean) => {
    isHeld = value;
    await api.patch('/api/v1/namespaces/restow-system', {
      metadata: { annotations: { 'restow.dev/paused': `${value}` } },
    });
  };
  return {
    // A burst is shorter than the default interval. The next cycle comes a whole interval after it, which is the worst case.
    hold: () => setHeld(true),
    async idleHours() {
      if (isHeld) return Date.now() - meter.changedAt > QUIET_MS ? interval / HOUR_MS : 0;
      const { at = 0, surplusNodes } = await stored<Figures>(api, 'restow-report', 'figures');
      const {
        order,
        movedAt = {},
        moved = [],
        backOffs = [],
      } = await stored<Ledger>(api, 'restow-agent', 'ledger');
      if (order !== undefined || at <= Math.max(meter.changedAt, agedAt)) return 0;
      if (surplusNodes) return interval / HOUR_MS;
      // The end of a cooldown, or moves that leave the day's count, may allow a new plan.
      const ends = [
        Math.max(0, ...Object.values(movedAt)) + cooldown,
        ...backOffs.map(({ until }) => until),
        ...moved.map((run) => Date.parse(run.at) + 24 * HOUR_MS),
      ];
      return (Math.min(...ends.filter((end) => end > at)) - at + interval) / HOUR_MS;
    },
    async age(hours) {
      await until('the ledger is aged', () => ageLedger(api, hours * HOUR_MS).then(() => true));
      if (isHeld) await setHeld(false);
      agedAt = Date.now();
    },
  };
}

async function stored<T>(api: Api, name: string, key: string): Promise<Partial<T>> {
  const found = await api.get<{ data: Record<string, string> }>(`${MAPS}/${name}`).catch(() => undefined);
  return JSON.parse(found?.data[key] ?? '{}');
}

/** Moves the ledger's times back by so many milliseconds. */
async function ageLedger(api: Api, milliseconds: number): Promise<void> {
  const ledger = await stored<Ledger>(api, 'restow-agent', 'ledger');
  const { surplus, movedAt = {}, moved = [], backOffs = [] } = ledger;
  if (surplus === undefined && moved.length + backOffs.length === 0) return;
  const back = (time: number) => Math.round(time - milliseconds);
  const aged = {
    ...ledger,
    backOffs: backOffs.map((each) => ({ ...each, until: back(each.until) })),
    surplus: surplus && { ...surplus, since: back(surplus.since) },
    movedAt: Object.fromEntries(Object.entries(movedAt).map(([key, at]) => [key, back(at)])),
    moved: moved.map((run) => ({ ...run, at: new Date(back(Date.parse(run.at))).toISOString() })),
  };
  await api.patch(`${MAPS}/restow-agent`, [
    { op: 'test', path: '/data/ledger', value: JSON.stringify(ledger) },
    { op: 'replace', path: '/data/ledger', value: JSON.stringify(aged) },
  ]);
}
