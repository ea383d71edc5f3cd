/** Plays a drawn run with the real commands or the agent. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Pod } from 'kubernetes-types/core/v1';
import { ApiError } from '../../../client/cluster/api-error.ts';
import { abort } from '../../../client/commands/abort.ts';
import { apply } from '../../../client/commands/apply.ts';
import type { Command } from '../../../client/commands/command.ts';
import { drain } from '../../../client/commands/drain.ts';
import { resume } from '../../../client/commands/resume.ts';
import { rollback } from '../../../client/commands/rollback.ts';
import { Failure } from '../../../client/terminal/failure.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { clock } from '../agent.ts';
import { appOf, isUp, nameOf } from '../cluster.ts';
import { Site } from '../marks/site.ts';
import { type App, app } from '../ordinary/apps.ts';
import { ZONES } from '../ordinary/placement.ts';
import { type Scene, story } from '../rules/scene.ts';
import { disturb } from './changes.ts';
import { type Drawn, drawRun } from './draw.ts';
import { CALLS, faultsOf, isCopy, type Outcome, placementOf } from './judge.ts';

const NEVER = new Promise<never>(() => undefined);

/** The zones are 20 ms apart. @param limited how many of the calls, from the first, must stay within a zone */
export function networkOf(calls: readonly string[][], limited: number): object {
  return {
    latency: {
      pairs: ZONES.map((from, i) => ({ from, to: ZONES[(i + 1) % ZONES.length], microseconds: 20_000 })),
    },
    calls: calls.map(([from, to], i) => ({
      from: `shop/${from}`,
      to: `shop/${to}`,
      stress: '1M',
      ...(i < limited && { maxLatencyMicroseconds: 2000 }),
    })),
  };
}

class Player {
  readonly outcome: Outcome = { starts: [], touched: [] };
  readonly #scene: Scene;
  readonly #drawn: Drawn;
  readonly #isDrain: boolean;
  #target: string;
  #mayKill: boolean;
  #isDead = false;
  #writes = 0;

  constructor(scene: Scene, drawn: Drawn) {
    this.#scene = scene;
    this.#drawn = drawn;
    this.#target = drawn.other;
    this.#isDrain = drawn.goal === 'drain' || drawn.goal === 'evict-rest';
    this.#mayKill = drawn.stop === 'kill' || (this.#isDrain && drawn.stop !== 'none');
    const { store, cluster } = scene.site;
    cluster.startMsOf = () => drawn.startS && 1000 * drawn.startS;
    cluster.onMove = (pod) => this.#touch(pod, false);
    for (const method of ['get', 'create', 'patch', 'replace', 'delete'] as const) {
      const real = store[method].bind(store) as (path: string, body: unknown) => Promise<unknown>;
      Reflect.set(store, method, (path: string, body: unknown) =>
        this.#request(method, path, () => real(path, body)),
      );
    }
  }

  #appOf(pod: Pod): App {
    return this.#scene.site.cluster.apps.get(appOf(pod)) as App;
  }

  #touch(pod: Pod, stoppedFirst: boolean): void {
    if (!this.outcome.isBack)
      this.outcome.touched.push({ app: this.#appOf(pod), node: pod.spec?.nodeName ?? '', stoppedFirst });
  }

  /** Adds disruption budgets to the model's API server, and counts the writes. */
  async #request(method: string, path: string, send: () => Promise<unknown>): Promise<unknown> {
    if (this.#isDead) return NEVER;
    const { cluster } = this.#scene.site;
    const pod = path.endsWith('/eviction') && cluster.pods.find((each) => path.includes(`/${nameOf(each)}/`));
    if (pod && !isCopy(this.#scene, pod)) {
      const owner = this.#appOf(pod);
      if (isUp(pod) && !cluster.mayEvict({ app: owner }))
        throw new ApiError(429, 'TooManyRequests', 'no eviction', ['the disruption budget forbids it']);
      this.#touch(pod, true);
      if (owner.kind === 'Pod') owner.replicas = 0;
    }
    const answer = await send();
    if (method === 'get' || /leases|events|dryRun|reviews/.test(path) || ++this.#writes !== this.#drawn.write)
      return answer;
    this.#disturb('during');
    this.#isDead = this.#mayKill;
    return this.#isDead ? NEVER : answer;
  }

  #disturb(when: Drawn['when']): void {
    if (when !== this.#drawn.when) return;
    this.outcome.hasChanged = this.#drawn.change !== 'none';
    disturb(this.#scene, this.#drawn, this.#target);
  }

  #look(): void {
    this.outcome.starts.push(placementOf(this.#scene));
    this.#scene.site.lines.push(JSON.stringify(this.outcome.starts.at(-1)));
  }

  /** @returns the exit code; undefined if the command was killed */
  async #run(command: Command, ...argv: string[]): Promise<number | undefined> {
    const { site } = this.#scene;
    let ended: number | Error | undefined;
    void site
      .begin(command, ...argv)
      .catch((error: Error) => error)
      .then((value) => (ended = value));
    await site.wait(60, () => ended !== undefined || this.#isDead);
    site.lines.push(`Ended: ${ended}`);
    if (ended instanceof Failure) return ended.exitCode;
    if (ended instanceof Error) throw ended;
    if (ended !== undefined) return ended;
    assert.ok(this.#isDead, 'the command never ends');
    clock.dropTimers();
    site.store.dropWatches();
    process.removeAllListeners('SIGINT').removeAllListeners('SIGTERM');
    this.#isDead = false;
    return undefined;
  }

  /** @returns the first command; undefined if its plan does nothing */
  async #prepare(): Promise<[Command, ...string[]] | undefined> {
    const { goal, node, settings, hasLimit, removes, stop, timeoutS, large } = this.#drawn;
    const [scene, { site }] = [this.#scene, this.#scene];
    const network = scene.write('network.json', networkOf(CALLS, Number(hasLimit)));
    const config = ['--config', scene.write('config.json', { ...settings, network })];
    const evicting = goal === 'evict-rest' ? ['--force', '--delete-emptydir-data'] : [];
    if (this.#isDrain)
      return [drain, node, '--yes', '--take-over', `--timeout=${timeoutS}s`, ...evicting, ...config];
    if (goal === 'make-room') site.cluster.apps.set('large', app('large', 1, large, 64));
    await site.wait(2.1);
    const flags: Record<string, string[]> = {
      save: [],
      hybrid: ['--strategy', goal],
      evacuate: ['--evacuate', node],
    };
    await site.plan(...config, ...(flags[goal] ?? [`--${goal}`]));
    const { slots, returnable, unmet }: Plan = JSON.parse(readFileSync(scene.file, 'utf8'));
    if (slots.length === 0 && !(removes && returnable.length > 0)) return undefined;
    this.#target = slots.at(-1)?.moves.at(-1)?.to ?? this.#target;
    this.outcome.isShort = goal === 'evacuate' && Boolean(unmet?.length);
    const stops = { none: [], kill: [], pause: ['--slots', '1'], commit: ['--commit'] };
    return [
      apply,
      scene.file,
      '--yes',
      '--drain-timeout',
      '120',
      ...stops[stop],
      ...(removes ? ['--emptied', 'karpenter'] : []),
    ];
  }

  /** @returns whether there was a run to judge */
  async playCommands(): Promise<boolean> {
    const [{ site }, { outcome }, { stop, sequel, node, goal }] = [this.#scene, this, this.#drawn];
    const first = await this.#prepare();
    if (!first) return false;
    this.#disturb('before');
    await site.wait(5);
    this.#look();
    outcome.code = await this.#run(...first);
    this.#mayKill = false;
    if (goal === 'drain' && this.#writes === 0) return false;
    if (stop !== 'none' && site.hasRun) {
      this.#disturb('stopped');
      await site.wait(this.#drawn.write % 2 === 0 ? 5 : 1);
      this.#look();
      // A deleted node cannot take its pods back.
      outcome.isBack =
        sequel === 'rollback' &&
        site.hasRun &&
        site.nodes().length >=
          Object.keys(this.#drawn.nodes).length - Number(this.#drawn.change === 'lost-node');
      if (this.#isDrain && !outcome.isBack) outcome.code = await this.#run(...first);
      else if (site.hasRun) outcome.code = await this.#run(outcome.isBack ? rollback : resume, '--take-over');
    }
    Object.assign(outcome, { code: outcome.code ?? 0, isPaused: site.hasRun, left: site.appsOn(node) });
    if (site.hasRun) assert.equal(await this.#run(abort, '--take-over'), 0, 'abort fails');
    await site.wait(3);
    return true;
  }

  async playAgent(): Promise<boolean> {
    const { site } = this.#scene;
    const { restarts, reserve, ...planning } = this.#drawn.settings;
    this.#disturb('before');
    this.#look();
    await site.startAgent({ emptied: 'karpenter', planning }, { restarts, reserve });
    await site.wait(12, () => this.#isDead);
    this.#mayKill = false;
    if (this.#isDead) {
      this.#isDead = false;
      this.#disturb('stopped');
      site.agent.restart();
      await site.wait(8);
    }
    await site.until(() => !site.hasRun);
    this.outcome.code = 0;
    return true;
  }
}

/** @returns what was played @throws if the run has a fault */
export async function playRun(seed: number): Promise<string> {
  const drawn = drawRun(seed);
  let played = 'no run';
  const { play } = story('', drawn.nodes, drawn.apps, async (scene) => {
    const player = new Player(scene, drawn);
    if (!(await (drawn.goal === 'agent' ? player.playAgent() : player.playCommands()))) return;
    const { code, hasChanged, isBack, isPaused } = player.outcome;
    const faults = faultsOf(scene, drawn, player.outcome);
    scene.site.lines.push(JSON.stringify(placementOf(scene)), JSON.stringify(drawn));
    assert.ok(faults.length === 0, faults.join('; '));
    played = [
      drawn.goal,
      hasChanged ? drawn.change : 'unchanged',
      isBack && 'rollback',
      isPaused && 'paused',
      `exit ${code}`,
    ]
      .filter(Boolean)
      .join(', ');
  });
  await Site.play({ prices: {}, hasKarpenter: drawn.removes }, play);
  return played;
}
