/** Draws a run during which nodes fail or get a termination notice, and judges it by pods, nodes and exit codes. */

import assert from 'node:assert/strict';
import type { Pod } from 'kubernetes-types/core/v1';
import { abort } from '../../../client/commands/abort.ts';
import { apply } from '../../../client/commands/apply.ts';
import { commit } from '../../../client/commands/commit.ts';
import { drain } from '../../../client/commands/drain.ts';
import { resume } from '../../../client/commands/resume.ts';
import { rollback } from '../../../client/commands/rollback.ts';
import { random } from '../../../src/workloads/random.ts';
import { appOf, isUp, nameOf } from '../cluster.ts';
import { Site } from '../marks/site.ts';
import { type Scene, story } from '../rules/scene.ts';
import { requestedOn } from './changes.ts';
import { Client } from './client.ts';
import { drawRun, MILLICORES } from './draw.ts';
import { isCopy, placementOf } from './judge.ts';

export const NOTICE = { spec: { taints: [{ key: 'cloud.example/terminating', effect: 'NoSchedule' }] } };

function drawFailure(seed: number) {
  const { int, pick, chance } = random(-1 - seed);
  const { nodes, apps, node } = drawRun(seed);
  return {
    nodes,
    apps,
    node,
    goal: pick(['save', 'save', 'save', 'drain', 'agent'] as const),
    fault: pick(['node', 'node', 'zone', 'zone', 'notice'] as const),
    where: pick(['source', 'target', 'any'] as const),
    when: pick(['plan', 'apply', 'move', 'move', 'move', 'restart', 'restart', 'commit'] as const),
    delayS: int(1, 50),
    staleS: pick([0, 0, 30]),
    backAfterS: chance(0.3) ? int(30, 500) : undefined,
    stop: pick(['none', 'none', 'SIGINT', 'SIGTERM', 'kill'] as const),
    sequel: pick(['abort', 'resume', 'rollback'] as const),
    startS: Object.fromEntries(Object.keys(apps).map((name) => [name, pick([5, 20, 90])])),
    choice: int(0, 1000),
  };
}

function isReplacement({ metadata }: Pod): boolean {
  return metadata?.annotations?.['restow.dev/move'] !== undefined;
}

/** Tries every assignment. */
function allFit([size, ...rest]: readonly number[], free: readonly number[]): boolean {
  return (
    size === undefined ||
    free.some(
      (left, i) => left >= size && free.indexOf(left) === i && allFit(rest, free.with(i, left - size)),
    )
  );
}

class FailingRun {
  readonly faults = new Set<string>();
  hasStruck = false;
  readonly #scene: Scene;
  readonly #drawn: ReturnType<typeof drawFailure>;

  constructor(scene: Scene, drawn: ReturnType<typeof drawFailure>) {
    this.#scene = scene;
    this.#drawn = drawn;
    const { site } = scene;
    const { cluster } = site;
    const othersSuffice = (pod: Pod): boolean =>
      site.podsOf(appOf(pod)).filter((each) => nameOf(each) !== nameOf(pod) && cluster.serves(each)).length >=
      (cluster.apps.get(appOf(pod))?.replicas ?? 0);
    cluster.startMsOf = ({ name }) => 1000 * drawn.startS[name];
    cluster.onRemoval = (pod) => {
      if (!cluster.serves(pod) || othersSuffice(pod) || cluster.apps.get(appOf(pod))?.kind !== 'Deployment')
        return;
      // A replica may give way to a serving copy, even while one of its siblings is down.
      const isReplaced = site.podsOf(appOf(pod)).some((each) => isCopy(scene, each) && cluster.serves(each));
      if (isCopy(scene, pod) || !isReplaced) this.faults.add('a needed Ready pod is removed');
    };
    cluster.onMove = (pod) => {
      const doomed = site.nodes(({ spec }) =>
        spec?.taints?.some(({ key }) => key === NOTICE.spec.taints[0].key),
      );
      if (doomed.includes(pod.spec?.nodeName ?? '?') && othersSuffice(pod))
        this.faults.add('a pod moves to a node with a notice');
    };
  }

  #strike(): void {
    const { site } = this.#scene;
    const { nodes, fault, where, choice, staleS, backAfterS } = this.#drawn;
    const replacements = site.cluster.pods.filter((pod) => isReplacement(pod) && pod.spec?.nodeName);
    const starting = replacements.filter((pod) => !isUp(pod));
    const target = (starting.length > 0 ? starting : replacements).map(({ spec }) => spec?.nodeName).join('');
    const among = { source: site.cordoned, target, any: '' }[where] || site.inUse;
    const first = among[choice % among.length];
    const others = Object.keys(nodes).filter(
      (name) => fault === 'zone' && name !== first && nodes[name][1] === nodes[first][1],
    );
    site.lines.push(`Fault: ${fault} ${first} ${others}`);
    this.hasStruck = true;
    if (fault === 'notice') site.edit(first, NOTICE);
    else
      for (const [i, name] of [first, ...others].entries()) {
        // The nodes of a zone are not all noticed at once.
        site.cluster.fail(name, i === 0 ? 0 : (choice % 3) * 5000, 1000 * staleS);
        if (backAfterS) site.cluster.after(1000 * backAfterS, () => site.cluster.recover(name));
      }
  }

  async #strikeBefore(step: 'plan' | 'apply' | 'commit'): Promise<void> {
    if (this.#drawn.when !== step) return;
    this.#strike();
    await this.#scene.site.wait(0.25);
  }

  async #strikeDuring(isOver: () => boolean): Promise<void> {
    const { site } = this.#scene;
    const { when, delayS, apps, startS } = this.#drawn;
    if (when !== 'move' && when !== 'restart') return;
    const isRestart = when === 'restart' && 'pg' in apps;
    await site.wait(
      20,
      () => isOver() || (isRestart ? site.podsOf('pg') : site.cluster.pods).some(isReplacement),
    );
    await site.wait((isRestart ? delayS % startS['pg'] : delayS) / 60, isOver);
    if (!isOver()) this.#strike();
  }

  /** The nodes that stay cordoned are those that the user is told to remove. */
  #judgeRoom(): void {
    const { site } = this.#scene;
    const { cluster } = site;
    const sizes = cluster.pods
      .filter(({ spec }) => !spec?.nodeName || cluster.down.has(spec.nodeName))
      .flatMap((pod) => cluster.apps.get(appOf(pod)) ?? [])
      .flatMap(({ kind, cpu }) => (kind === 'Pod' ? [] : cpu))
      .sort((a, b) => b - a);
    const usable = [...site.nodes()].filter((name) => !cluster.down.has(name));
    const fitOn = (names: string[]) =>
      allFit(
        sizes,
        names.map((name) => MILLICORES - requestedOn(this.#scene, name)),
      );
    if (
      this.#drawn.goal !== 'drain' &&
      fitOn(usable) &&
      !fitOn(usable.filter((name) => !site.cordoned.includes(name)))
    )
      this.faults.add('a node is given up that the pods of a failed node need');
  }

  #judgeCopies(): void {
    if (this.#scene.site.cluster.pods.some((pod) => isCopy(this.#scene, pod)))
      this.faults.add('a copy has no controller');
  }

  async playCommands(): Promise<void> {
    const [scene, { site }] = [this.#scene, this.#scene];
    const { goal, node, when, stop, sequel, choice } = this.#drawn;
    await this.#strikeBefore('plan');
    if (goal === 'save' && (await scene.plan('--restarts replicated')).slots.length === 0) return;
    await this.#strikeBefore('apply');
    const client =
      goal === 'drain'
        ? new Client(site, drain, node, '--yes', '--restarts=replicated', '--timeout=20m')
        : new Client(
            site,
            apply,
            scene.file,
            '--yes',
            '--drain-timeout=30',
            ...(when === 'commit' ? ['--commit'] : []),
          );
    await this.#strikeDuring(() => client.code !== undefined);
    if (stop === 'none' || when === 'commit' || (await client.wait(1 + (choice % 20)))) await client.end();
    else if (stop === 'kill') await client.kill();
    else if (
      !(await client.signal(stop).then(
        () => true,
        () => false,
      ))
    ) {
      this.faults.add('a signal does not stop the client in time');
      await client.kill();
    }
    // In every second draw, the sweeper finds the killed client's run first.
    if (client.code === undefined) await site.wait(choice % 2 === 0 ? 3 : 0);
    else this.#judgeCopies();
    if (site.hasRun) await this.#strikeBefore('commit');
    const next = { abort, rollback, resume: when === 'commit' ? commit : resume }[sequel];
    const second = site.hasRun && next !== abort && new Client(site, next, '--take-over');
    // Like kubectl, a drain without a timeout waits for as long as pods cannot leave.
    if (second && !(await second.wait(600))) {
      if (goal === 'drain' && sequel === 'resume') await second.signal('SIGINT');
      else await second.end(1200);
    }
    await this.#end();
  }

  async playAgent(): Promise<void> {
    const { site } = this.#scene;
    for (const step of ['plan', 'apply', 'commit'] as const) await this.#strikeBefore(step);
    await site.startAgent(
      {},
      { restarts: 'replicated', reserve: 'none', surplusFor: '0s', maxUnreadyNodes: '50%' },
    );
    await site.wait(1, () => site.hasRun);
    await this.#strikeDuring(() => !site.hasRun);
    await site.wait(30, () => !site.hasRun);
    if (site.hasRun) this.faults.add('the run cannot be ended');
    else await this.#end();
  }

  async #end(): Promise<void> {
    const { site } = this.#scene;
    if (site.hasRun) await new Client(site, abort, '--take-over').wait(120);
    if (site.hasRun) return void this.faults.add('the run cannot be ended');
    this.#judgeRoom();
    this.#judgeCopies();
    if (site.muted || site.exposed.length > 0) this.faults.add('marks remain');
  }
}

/** @returns what was played @throws if the run has a fault */
export async function playFailure(seed: number): Promise<string> {
  const drawn = drawFailure(seed);
  let played = 'nothing failed';
  const { play } = story('', drawn.nodes, drawn.apps, async (scene) => {
    const run = new FailingRun(scene, drawn);
    await (drawn.goal === 'agent' ? run.playAgent() : run.playCommands());
    scene.site.lines.push(JSON.stringify(placementOf(scene)), JSON.stringify(drawn));
    assert.ok(run.faults.size === 0, [...run.faults].join('; '));
    if (run.hasStruck) played = `${drawn.goal}, ${drawn.fault} at ${drawn.when}`;
  });
  await Site.play({ prices: {} }, play);
  return played;
}
