import { copyFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { countReplicas } from '../../src/model/replicas/placement.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { allowDisruption, startKarpenter } from '../../test/cluster/karpenter.ts';
import { startCluster, WITHOUT_POLICIES } from '../../test/cluster/start.ts';
import { TYPES } from '../karpenter/clusters.ts';
import { createCluster, ZONES } from './cluster.ts';
import { addAutoscalers, type Burst, makeChange } from './events.ts';
import { BATCH_FLAGS, fastKarpenter } from './fast-karpenter.ts';
import { Meter, type Totals } from './meter.ts';
import { karpenterTool, restowTool, SPEED, type Tool } from './tools.ts';

/**
 * `at-once` is the guide's installation. With `restow`, Karpenter's consolidation waits for 30 minutes, and
 * with `when-empty` it removes only empty nodes.
 */
export const SIDES = ['karpenter', 'restow', 'at-once', 'when-empty'] as const;
export type Side = (typeof SIDES)[number];

export interface Week {
  readonly start: Snapshot;
  readonly bursts: readonly Burst[];
  readonly hours: number;
}

export interface Played extends Totals {
  readonly hours: number;
  /** The bill on which the tool came to rest after each burst, by the hour of the burst. */
  readonly atRest: Totals['bills'];
  readonly realSeconds: number;
  /** Bursts after which the tool had not come to rest when the next one was due. */
  readonly unsettled: number;
}

export interface Playing {
  /** Where to keep the logs, without an extension. */
  readonly name: string;
  /** Chart values that differ from the guide's. */
  readonly settings: string | undefined;
  /** Resolves once the other sides have reached the same hour. */
  readonly meet: () => Promise<void>;
  /** Called with the result of the first days, whenever one has ended. */
  readonly save: (played: Played) => void;
}

/** Plays a week on a fresh control plane. The clock runs at `SPEED` while anything happens, and skips the time in which nothing does. */
export async function play(
  { start, bursts, hours }: Week,
  side: Side,
  { name, settings, meet, save }: Playing,
): Promise<void> {
  const cluster = await startCluster({ ...WITHOUT_POLICIES, silence: 3600 });
  const { api } = cluster;
  const stops: (() => void)[] = [];
  try {
    const metricsUrl = await startKarpenter(cluster, TYPES, fastKarpenter(SPEED), BATCH_FLAGS, ZONES);
    stops.push(await createCluster(cluster, start));
    await addAutoscalers(api, start);
    const meter = new Meter(SPEED);
    for (const each of start.workloads) meter.expect(each.name, countReplicas(each));
    const waitMs = side === 'restow' ? (30 * 60_000) / SPEED : 0;
    const karpenter = karpenterTool(api, metricsUrl, meter, waitMs);
    const tool = side === 'karpenter' ? karpenter : await restowTool(cluster, meter, karpenter, settings);
    await meet();
    stops.push(await meter.start(api));
    const begun = Date.now();
    await allowDisruption(
      api,
      side === 'when-empty' ? 'WhenEmpty' : 'WhenEmptyOrUnderutilized',
      `${waitMs / 1000}s`,
    );
    const atRest: Played['bills'] = [];
    let [unsettled, waited, saved] = [0, 0, 0];
    for (const { hour, changes } of [...bursts, { hour: hours, changes: [] }]) {
      if (!(await runUntil(hour, meter, tool))) unsettled++;
      const { bills, restarts, pendingSeconds } = meter.totals;
      const rested = Date.now();
      atRest.push([atRest.length === 0 ? 0 : bursts[atRest.length - 1].hour, bills.at(-1)?.[1] ?? 0]);
      console.error(
        `${start.nodes.length} nodes, ${side}, hour ${hour}: ${bills.at(-1)?.[1].toFixed(3)} per hour, ${restarts} restarts, ${pendingSeconds.toFixed(0)} s Pending, ${Math.round((rested - begun) / 1000)} s`,
      );
      const ended = 24 * Math.floor(hour / 24);
      if (ended > saved) {
        saved = ended;
        save({
          ...meter.totals,
          hours: ended,
          atRest,
          unsettled,
          realSeconds: (rested - begun - waited) / 1000,
        });
      }
      // On the fast clock, even an idle Karpenter takes a quarter of a core.
      if (changes.length > 0) await meter.standStill(() => cluster.suspend('karpenter', meet));
      waited += Date.now() - rested;
      for (const change of changes) {
        if (change.do === 'delete' || change.do === 'create')
          meter.expect(change.name, change.do === 'create' ? change.replicas : 0);
        await makeChange(api, change, SPEED);
      }
      meter.changedAt = Date.now();
    }
  } finally {
    for (const stop of stops) stop();
    for (const log of ['restow-agent.log', 'karpenter.log'])
      if (existsSync(join(cluster.folder, log))) copyFileSync(join(cluster.folder, log), `${name}.${log}`);
    await cluster.stop();
  }
}

/** @returns whether the tool was idle when that hour came */
async function runUntil(hour: number, meter: Meter, tool: Tool): Promise<boolean> {
  for (; meter.hour < hour; await sleep(300)) {
    const idle = meter.isBusy ? 0 : await tool.idleHours();
    if (idle === 0) continue;
    const skipped = Math.max(0, Math.min(hour - meter.hour, idle));
    meter.skip(skipped);
    await tool.age(skipped);
    if (meter.hour >= hour) return true;
  }
  return false;
}
