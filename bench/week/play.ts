import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { allowDisruption, populate, startKarpenter } from '../../test/cluster/karpenter.ts';
import { QUICK_PODS } from '../../test/cluster/stages.ts';
import { startCluster } from '../../test/cluster/start.ts';
import { TYPES } from '../karpenter/clusters.ts';
import { addAutoscalers, type Burst, makeChange } from './events.ts';
import { fastKarpenter } from './fast-karpenter.ts';
import { Meter, type Totals } from './meter.ts';
import { karpenterTool, restowTool, type Tool } from './tools.ts';

export const SIDES = ['karpenter', 'restow'] as const;
export type Side = (typeof SIDES)[number];

export interface Week {
  readonly start: Snapshot;
  readonly bursts: readonly Burst[];
  readonly hours: number;
}

export interface Played extends Totals {
  readonly hours: number;
  readonly realSeconds: number;
  /** Bursts after which the tool had not come to rest when the next one was due. */
  readonly unsettled: number;
}

/** Simulated seconds per real one. */
const SPEED = 30;
const BATCH_FLAGS = ['--batch-max-duration=1s', '--batch-idle-duration=200ms'];

/**
 * Plays a week on a fresh control plane. The clock runs at `SPEED` while anything happens, and skips the time in which nothing does.
 * @param log where to keep the tool's log
 * @param settings chart values that differ from the defaults
 */
export async function play(
  { start, bursts, hours }: Week,
  side: Side,
  log: string,
  settings?: string,
): Promise<Played> {
  const cluster = await startCluster({ silence: 3600, admissionPolicies: false });
  const { api } = cluster;
  let stop: (() => void) | undefined;
  try {
    const metricsUrl = await startKarpenter(cluster, TYPES, fastKarpenter(SPEED), BATCH_FLAGS);
    await populate(cluster, start, (spec) => {
      spec['strategy'] = {};
      Object.assign(spec.template.metadata.annotations, QUICK_PODS);
    });
    await addAutoscalers(api, start);
    const meter = new Meter(SPEED);
    const tool =
      side === 'restow' ? await restowTool(cluster, meter, settings) : karpenterTool(metricsUrl, meter);
    stop = await meter.start(api);
    const begun = Date.now();
    await allowDisruption(api, side === 'restow' ? 'WhenEmpty' : 'WhenEmptyOrUnderutilized');
    let unsettled = 0;
    for (const { hour, changes } of [...bursts, { hour: hours, changes: [] }]) {
      if (!(await runUntil(hour, meter, tool))) unsettled++;
      const { bills, restarts, pendingSeconds } = meter.totals;
      const seconds = Math.round((Date.now() - begun) / 1000);
      console.error(
        `${side}, hour ${hour}: ${bills.at(-1)?.[1].toFixed(3)} per hour, ${restarts} restarts, ${pendingSeconds.toFixed(0)} s Pending, ${seconds} s`,
      );
      await tool.hold();
      for (const change of changes) {
        if (change.do === 'delete') meter.forget(change.name);
        await makeChange(api, change, SPEED);
      }
      meter.changedAt = Date.now();
    }
    const played = { ...meter.totals, hours, unsettled, realSeconds: (Date.now() - begun) / 1000 };
    copyFileSync(join(cluster.folder, side === 'restow' ? 'restow-agent.log' : 'karpenter.log'), log);
    return played;
  } finally {
    stop?.();
    await cluster.stop();
  }
}

/** @returns whether the tool was idle when that hour came */
async function runUntil(hour: number, meter: Meter, tool: Tool): Promise<boolean> {
  for (; meter.hour < hour; await sleep(200)) {
    const idle = meter.isBusy ? 0 : await tool.idleHours();
    if (idle === 0) continue;
    const skipped = Math.max(0, Math.min(hour - meter.hour, idle));
    meter.skip(skipped);
    await tool.age(skipped);
    if (meter.hour >= hour) return true;
  }
  return false;
}
