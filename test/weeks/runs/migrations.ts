/** Draws the move of an application to a cheaper zone, and stops it halfway. Its calls must stay within one zone. */

import assert from 'node:assert/strict';
import { abort } from '../../../client/commands/abort.ts';
import { apply } from '../../../client/commands/apply.ts';
import { pause } from '../../../client/commands/pause.ts';
import { resume } from '../../../client/commands/resume.ts';
import { rollback } from '../../../client/commands/rollback.ts';
import type { Random } from '../../../src/workloads/random.ts';
import { random } from '../../../src/workloads/random.ts';
import { clock } from '../agent.ts';
import { appOf, MINUTE } from '../cluster.ts';
import { Site } from '../marks/site.ts';
import type { Apps, Nodes } from '../rules/scene.ts';
import { PINNED, type Scene, story } from '../rules/scene.ts';
import { Client } from './client.ts';
import { CALLS, placementOf } from './judge.ts';
import { networkOf } from './play.ts';

const TIED = ['web', 'api', 'cart'];
export const TIES = networkOf(CALLS.slice(0, 2), 2);
export const REGIONS: Nodes = { a: [5], b: [5], c: [5], x: [1, 1], y: [1, 1] };

/** The calls whose pods are in both zones, by their names in Restow's output. */
export function splitCalls(scene: Scene): string[] {
  const placed = placementOf(scene);
  return CALLS.slice(0, 2)
    .filter((ends) => new Set(ends.flatMap((name) => placed[name].map((node) => REGIONS[node][1]))).size > 1)
    .map(([from, to]) => `shop/${from} -> shop/${to}`);
}

function assertNamed(scene: Scene, output: string): void {
  // The scheduler may send the successor of a failed node's pod to the other zone, which is not the run's doing.
  const scheduled = scene.site.cluster.pods
    .filter(
      ({ metadata, spec }) =>
        REGIONS[spec?.nodeName ?? '']?.[1] && !metadata?.annotations?.['restow.dev/move'],
    )
    .map(appOf);
  for (const call of splitCalls(scene).filter((each) => !scheduled.some((name) => each.includes(name))))
    assert.ok(output.includes(call), `${call} is broken in silence:\n${output}`);
}

export function setStopSwitch({ store }: Site, isOn: boolean): void {
  const annotations = isOn ? { 'restow.dev/paused': 'true' } : {};
  store.put({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'restow-system', annotations } });
}

/** @param minutes until the day's window closes */
export async function startMigrating(scene: Scene, minutes?: number): Promise<void> {
  const closing = new Date(clock.now + (minutes ?? 0) * MINUTE).toISOString().slice(11, 16);
  const policy = { reserve: 'none', surplusFor: '0s', ...(minutes && { windows: [`23:00-${closing} UTC`] }) };
  await scene.site.startAgent({ planning: { latencyIn: 'end' } }, policy, (config) =>
    Object.assign(config, { statedNetwork: TIES }),
  );
}

async function playCommands(scene: Scene, { int, pick }: Random): Promise<string> {
  const { site } = scene;
  await scene.plan(pick(['--latency-in end', '--nodes-per-slot 100%']), '--network', TIES);
  const stop = pick(['slots', 'pause', 'SIGINT', 'kill', 'image', 'window', 'node'] as const);
  const closing = new Date(clock.now + MINUTE).toISOString().slice(11, 16);
  const flags: Record<string, string[]> = {
    slots: ['--slots=1'],
    window: ['--window', `23:00-${closing} UTC`],
  };
  const client = new Client(site, apply, scene.file, '--yes', ...(flags[stop] ?? []));
  if (!(await client.wait(stop === 'window' ? 900 : int(5, 150)))) {
    if (stop === 'pause') await site.begin(pause);
    if (stop === 'image') Object.assign(site.cluster.apps.get(pick(TIED)) ?? {}, { isBroken: true });
    if (stop === 'node') site.cluster.fail(site.cordoned.at(-1) ?? 'a');
    if (site.count(/^Waiting for the maintenance window/) > 0) assertNamed(scene, site.lines.join('\n'));
    if (stop === 'SIGINT' || stop === 'window' || stop === 'node') await client.signal('SIGINT');
  }
  if (stop === 'kill') await client.kill();
  else await client.end();
  await site.wait(stop === 'kill' ? 3 : 0);
  assertNamed(scene, site.lines.join('\n'));
  const isSplit = splitCalls(scene).length > 0;
  assertNamed(scene, await site.agent.status());
  for (const [command, ...argv] of [
    pick([[resume, '--window=00:00-24:00'], [rollback], [rollback, '--slots=1'], [abort]] as const),
    [abort] as const,
  ]) {
    if (!site.hasRun) break;
    const { length } = site.lines;
    await new Client(site, command, '--take-over', ...argv).end();
    assertNamed(scene, site.lines.slice(length).join('\n'));
  }
  return `apply, ${stop}${isSplit ? ', split' : ''}`;
}

async function playAgent(scene: Scene, { int, pick }: Random): Promise<string> {
  const { site } = scene;
  const stop = pick(['window', 'window', 'switch', 'switch', 'image', 'restart'] as const);
  await startMigrating(scene, stop === 'window' ? int(3, 12) : undefined);
  await site.wait(10, () => splitCalls(scene).length > 0);
  const isSplit = splitCalls(scene).length > 0;
  if (stop === 'window') site.cluster.startMsOf = () => int(1, 8) * MINUTE;
  if (stop === 'image') Object.assign(site.cluster.apps.get(pick(TIED)) ?? {}, { isBroken: true });
  if (stop === 'restart') site.agent.restart((config) => Object.assign(config, { statedNetwork: TIES }));
  if (stop === 'switch') {
    setStopSwitch(site, true);
    await site.wait(8);
    const placed = placementOf(scene);
    await site.wait(int(1, 20));
    assert.deepEqual(placementOf(scene), placed, 'pods move during a hold');
    assertNamed(scene, site.lines.join('\n'));
    assertNamed(scene, await site.agent.status());
    setStopSwitch(site, false);
  }
  await site.wait(stop === 'window' ? 90 : 20, () => !site.hasRun);
  // A workload that starts nowhere can neither go on nor return.
  if (stop === 'image') assertNamed(scene, site.lines.slice(-6).join('\n'));
  else assert.deepEqual(splitCalls(scene), [], 'the agent rests halfway');
  assert.ok(!site.hasRun, 'the run does not end');
  return `agent, ${stop}${isSplit ? ', split' : ''}`;
}

/** @returns what was played @throws if the run has a fault */
export async function playMigration(seed: number): Promise<string> {
  const draws = random(seed);
  const { pick, chance } = draws;
  const apps: Apps = { log: ['xy', 100, PINNED], ...(chance(0.5) && { feed: [pick([...'abc'])] }) };
  for (const name of TIED) apps[name] = [pick(['a', 'b', 'c', 'ab', 'bc', 'cc'])];
  let played = '';
  const { play } = story('', REGIONS, apps, async (scene) => {
    played = await (chance(0.5) ? playAgent : playCommands)(scene, draws);
  });
  await Site.play({ prices: {} }, play);
  return played;
}
