/** The two sides of the benchmark, as its clock sees them. */
import { DEFAULT_POLICY } from '../../client/agent/config.ts';
import type { Figures } from '../../client/agent/published.ts';
import { parseDuration } from '../../src/kubernetes/pods/duration.ts';
import type { History } from '../../src/planning/damping.ts';
import { runContainer } from '../../test/cluster/agent/chart.ts';
import { installAsGuide } from '../../test/cluster/agent/guide.ts';
import type { Api, KubernetesObject, List } from '../../test/cluster/api.ts';
import { CLAIMS, type MachineType, priceFile } from '../../test/cluster/karpenter.ts';
import { until } from '../../test/cluster/scene.ts';
import type { Cluster } from '../../test/cluster/start.ts';
import { guidedPolicy } from '../../test/weeks/ordinary/guide.ts';
import { TYPES } from '../karpenter/clusters.ts';
import { NOMINATION_SECONDS, RECHECK_SECONDS } from './fast-karpenter.ts';
import type { Meter } from './meter.ts';

/** A tool reports its own progress, so a busy machine slows the benchmark without cutting the tool short. */
export interface Tool {
  /** Simulated hours for which it will do nothing in an unchanged cluster: 0 while it works, Infinity at rest. */
  idleHours(): Promise<number>;
  /** Lets its timers see skipped hours. */
  age(hours: number): Promise<void>;
}

/** Simulated seconds per real one. */
export const SPEED = 30;
const HOUR_MS = 3_600_000;
const MAPS = '/api/v1/namespaces/restow-system/configmaps';
/** Single-node consolidation is the last method of a pass. */
const PASSES = /decision_evaluation_duration_seconds_count\{consolidation_type="single".*\} (\d+)/;

interface Claim extends KubernetesObject {
  readonly status?: { readonly lastPodEventTime?: string };
}

/**
 * Karpenter is at rest after a whole pass over a quiet cluster.
 * @param waitMs its `consolidateAfter`, in real time
 */
export function karpenterTool(api: Api, metricsUrl: string, meter: Meter, waitMs: number): Tool {
  let first = { state: '', passes: 0 };
  /** The NodeClaims that it may not consolidate yet, each with the time of its last pod event. */
  const waiting = async () =>
    (waitMs > 0 ? (await api.get<List<Claim>>(CLAIMS)).items : [])
      .map(({ metadata, status }) => ({
        name: metadata.name,
        at: Date.parse(status?.lastPodEventTime ?? ''),
      }))
      .filter(({ at }) => at + waitMs > Date.now());
  return {
    async idleHours() {
      const { changedAt } = meter;
      if (Date.now() - changedAt < (NOMINATION_SECONDS + RECHECK_SECONDS) * 1000) return 0;
      const passes = Number(PASSES.exec(await (await fetch(metricsUrl)).text())?.[1] ?? 0);
      const claims = await waiting();
      const state = `${changedAt} ${claims.length}`;
      if (first.state !== state) first = { state, passes };
      // The first pass may have begun too early, and the decision of the second shows only after it has been counted.
      if (passes < first.passes + 3 || meter.changedAt !== changedAt) return 0;
      if (claims.length === 0) return Infinity;
      return ((Math.max(...claims.map(({ at }) => at)) + waitMs - Date.now() + 1000) * SPEED) / HOUR_MS;
    },
    async age(hours) {
      const claims = await waiting();
      for (const { name, at } of claims) {
        const lastPodEventTime = new Date(at - (hours * HOUR_MS) / SPEED).toISOString();
        await api.patch(`${CLAIMS}/${name}/status`, { status: { lastPodEventTime } });
      }
      // Its finding that the cluster is consolidated must expire first.
      if (claims.length > 0) meter.changedAt = Date.now();
    },
  };
}

interface Ledger extends History {
  readonly order?: object;
  readonly backOffs?: readonly { readonly until: number }[];
  readonly moved?: readonly { readonly at: string }[];
}

/** The guide's timers, on the benchmark's clock. */
const POLICY = { ...DEFAULT_POLICY, ...guidedPolicy('karpenter') };
const [INTERVAL, SURPLUS_FOR, COOLDOWN] = [POLICY.interval, POLICY.surplusFor, POLICY.cooldown].map(
  (text) => (parseDuration(text) ?? 0) / SPEED,
);

/**
 * Installs the chart with the guide's commands, and runs the agent's container as a process.
 * @param values more chart values, as `helm --set` takes them
 * @returns the function that lets the agent apply plans
 */
export async function startAgent(
  cluster: Cluster,
  types: readonly MachineType[],
  values: string,
): Promise<() => Promise<unknown>> {
  const { api } = cluster;
  await installAsGuide(
    cluster,
    `--set agent.config.policy.restarts=evictable --set-file agent.prices=${priceFile(cluster, types)} --set '${values}'`,
  );
  // The first report takes several searches, and is made before the clock starts.
  const stop = (isStopped: boolean) =>
    api.patch('/api/v1/namespaces/restow-system', {
      metadata: { annotations: { 'restow.dev/paused': `${isStopped}` } },
    });
  await stop(true);
  await runContainer(cluster, 'restow-agent');
  await until(
    'there is a report',
    async () => 'report' in (await stored<Figures>(api, 'restow-report', 'figures')),
    900,
  );
  return () => stop(false);
}

/** @param settings more chart values */
export async function restowTool(
  cluster: Cluster,
  meter: Meter,
  karpenter: Tool,
  settings?: string,
): Promise<Tool> {
  const { api } = cluster;
  const timers = Object.entries({ interval: INTERVAL, surplusFor: SURPLUS_FOR, cooldown: COOLDOWN }).map(
    ([name, milliseconds]) => `agent.config.policy.${name}=${milliseconds / 1000}s`,
  );
  // The fast clock would turn a default search into minutes.
  const work = `agent.config.policy.workLimit=${DEFAULT_POLICY.workLimit / 10}`;
  const values = [...timers, work, ...(settings ? [settings] : [])].join();
  const release = await startAgent(cluster, TYPES, values);
  await release();
  let agedAt = 0;
  return {
    async idleHours() {
      const karpenterIdle = await karpenter.idleHours();
      if (karpenterIdle === 0) return 0;
      const { at = 0, surplusNodes } = await stored<Figures>(api, 'restow-report', 'figures');
      const {
        order,
        movedAt = {},
        moved = [],
        backOffs = [],
      } = await stored<Ledger>(api, 'restow-agent', 'ledger');
      if (order !== undefined || surplusNodes || at <= Math.max(meter.changedAt, agedAt)) return 0;
      // The end of a cooldown, or moves that leave the day's count, may allow a new plan.
      const waits = [
        (Math.max(0, ...Object.values(movedAt)) + COOLDOWN - at) * SPEED,
        ...backOffs.map(({ until }) => until - at),
        ...moved.map((run) => Date.parse(run.at) + 24 * HOUR_MS - at),
      ];
      return Math.min(karpenterIdle, Math.min(...waits.filter((wait) => wait > 0)) / HOUR_MS);
    },
    async age(hours) {
      await until('the ledger is aged', () => ageLedger(api, hours * HOUR_MS).then(() => true));
      await karpenter.age(hours);
      agedAt = Date.now();
    },
  };
}

async function stored<T>(api: Api, name: string, key: string): Promise<Partial<T>> {
  const found = await api.get<{ data: Record<string, string> }>(`${MAPS}/${name}`).catch(() => undefined);
  return JSON.parse(found?.data[key] ?? '{}');
}

/** Moves the ledger's times back by so many simulated milliseconds. Only the cooldown runs on the fast clock. */
async function ageLedger(api: Api, milliseconds: number): Promise<void> {
  const ledger = await stored<Ledger>(api, 'restow-agent', 'ledger');
  const { movedAt = {}, moved = [], backOffs = [] } = ledger;
  if (moved.length + backOffs.length === 0) return;
  const back = (time: number) => Math.floor(time - milliseconds);
  const aged = {
    ...ledger,
    backOffs: backOffs.map((each) => ({ ...each, until: back(each.until) })),
    movedAt: Object.fromEntries(
      Object.entries(movedAt).map(([key, at]) => [key, Math.floor(at - milliseconds / SPEED)]),
    ),
    moved: moved.map((run) => ({ ...run, at: new Date(back(Date.parse(run.at))).toISOString() })),
  };
  await api.patch(`${MAPS}/restow-agent`, [
    { op: 'test', path: '/data/ledger', value: JSON.stringify(ledger) },
    { op: 'replace', path: '/data/ledger', value: JSON.stringify(aged) },
  ]);
}
