/** Plays a drawn run with the real commands or the agent, and records its history. It judges nothing. */

import processes from 'node:child_process';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { promisify } from 'node:util';
import type { AgentConfig } from '../../../../client/agent/config.ts';
import { ApiError } from '../../../../client/cluster/api-error.ts';
import { abort } from '../../../../client/commands/abort.ts';
import { apply } from '../../../../client/commands/apply.ts';
import { commit } from '../../../../client/commands/commit.ts';
import { drain } from '../../../../client/commands/drain.ts';
import { resume } from '../../../../client/commands/resume.ts';
import { rollback } from '../../../../client/commands/rollback.ts';
import { Failure } from '../../../../client/terminal/failure.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { OPEN, REMOVE } from '../acts/cloud.ts';
import { clock, withClockStopped } from '../agent.ts';
import { APPROVE_MODE, Approver, noteEmptied } from '../approvals/approver.ts';
import { isUp, MINUTE } from '../cluster.ts';
import { DAY } from '../events.ts';
import { Site } from '../marks/site.ts';
import { app } from '../ordinary/apps.ts';
import { NODE_POOL, nodePoolWith } from '../ordinary/objects.ts';
import { Scene, story } from '../rules/scene.ts';
import { SERVED } from '../served/operator.ts';
import { Owner } from '../served/owner.ts';
import { SERVICE } from '../targets/service.ts';
import { ApiServer } from './api-server.ts';
import { Disturbances } from './disturbances.ts';
import { MILLICORES } from './draw.ts';
import { REGISTRIES } from './draw-times.ts';
import type { Drawn, Signal } from './drawn.ts';
import { type Entry, History } from './history.ts';
import { CALLS, heldCalls, networkOf, statedCalls } from './network.ts';
import { crossingOf, isInLastSlot, requestedOn, stateOf, withheldNodes } from './state.ts';

const COMMANDS = { abort, apply, commit, drain, resume, rollback };
/** An agent that has been idle for longer than its interval will not act soon. */
const IDLE_MS = 5.5 * MINUTE;

type Line = [command: keyof typeof COMMANDS, ...argv: string[]];

// A health command takes real time, in which the simulated clock must stand still.
const [{ exec }, execToEnd] = [processes, promisify(processes.exec)];
Object.assign(processes, {
  exec: Object.assign(exec.bind(processes), {
    [promisify.custom]: (command: string, options: object) =>
      withClockStopped(() => execToEnd(command, options)),
  }),
});
syncBuiltinESMExports();

class Player {
  readonly history = new History();
  readonly #scene: Scene;
  readonly #drawn: Drawn;
  readonly #server: ApiServer;
  readonly #disturbances: Disturbances;
  readonly #network: object;
  readonly #approver: Approver | undefined;
  readonly #owner: Owner | undefined;
  #isActive = false;

  constructor(scene: Scene, drawn: Drawn) {
    this.#scene = scene;
    this.#drawn = drawn;
    this.#server = new ApiServer(scene, drawn, this.history);
    this.#disturbances = new Disturbances(scene, drawn, this.history, this.#server);
    this.#disturbances.onSignal = (name) => this.#signal(name);
    const stated = statedCalls(drawn);
    this.#network = networkOf(
      stated.map((i) => CALLS[i]),
      (drawn.limited ?? []).map((i) => stated.indexOf(i)),
    );
    this.#approver = drawn.approves && new Approver(scene, drawn.approves, this.history, this.#disturbances);
    this.#owner = drawn.served && new Owner(scene, drawn, drawn.served, this.history, this.#network);
    this.#disturbances.onServerDown = (isServerDown) => Object.assign(this.#owner ?? {}, { isServerDown });
    this.history.onEntry = (entry) => this.#onEntry(entry);
  }

  async play(): Promise<void> {
    const [{ site }, { by }] = [this.#scene, this.#drawn];
    const first = await this.#prepare();
    if (first === undefined) return;
    await this.#approver?.propose((policy) => this.#startAgent(policy, this.#drawn.approves?.hasNewSettings));
    this.#disturbances.reach('start');
    await site.wait(this.history.has('change') ? 5 : 0.25);
    this.#watchMoments();
    await (by === 'agent' ? this.#playAgent() : this.#playCommands(first));
    this.#disturbances.reach('rest');
    this.#disturbances.end();
    this.history.note('rest', stateOf(this.#scene));
    // After an act, the person also asks abort to remove whatever it takes for leftovers.
    if (site.hasRun || this.history.has('act')) await this.#run(['abort']);
    await site.wait(3, () => site.cluster.pods.every(isUp));
    const marks = Object.entries({
      shield: site.muted,
      'deletion cost': site.exposed.length,
      taint: site.nodes(({ spec }) => spec?.taints?.some(({ key }) => key.startsWith('restow'))),
      gate: this.#server.bindings.size || site.cluster.pods.some(({ spec }) => spec?.schedulingGates?.length),
      'extra replica': this.#server.extra.values().some(Boolean),
    }).flatMap(([name, remains]) => (remains ? name : []));
    this.history.note('end', { ...stateOf(this.#scene), marks, withheld: withheldNodes(this.#scene) });
  }

  #onEntry(entry: Entry): void {
    this.#scene.site.lines.push(
      `  * ${JSON.stringify({ ...entry, at: undefined, said: undefined, status: undefined })}`,
    );
    const { history } = this;
    if (entry.is === 'run') this.#approver?.observe();
    if (entry.is === 'begin' && entry.way === 'restart') {
      this.#disturbances.reach('eviction');
      this.#disturbances.reach(`eviction ${this.#restarts}`);
    }
    if (entry.is === 'batch') this.#disturbances.reach('batch');
    if (entry.is === 'batch' && isInLastSlot(this.#scene)) this.#disturbances.reach('last slot');
    if (entry.is !== 'placed' || !history.has('command')) return;
    const placed = history.after(history.all('command')[0]).all('placed');
    this.#disturbances.reach(`pod ${placed.length}`);
    this.#disturbances.reach(`restart ${this.#restarts}`);
  }

  get #restarts(): number {
    return this.history.all('begin').filter(({ way }) => way === 'restart').length;
  }

  #watchMoments(): void {
    const { site } = this.#scene;
    const held = heldCalls(this.#drawn).filter((i) => crossingOf(this.#scene)[i] === 0);
    let [writes, seen] = [0, 0];
    this.#server.onWrite = () => this.#disturbances.reach(`write ${++writes}`);
    site.watch = () => {
      if (seen === site.store.changes) return;
      seen = site.store.changes;
      this.#approver?.observe();
      if (this.#owner) noteEmptied(this.#scene, this.history);
      const isSplit = held.some((i) => crossingOf(this.#scene)[i] > 0);
      if (isSplit && !this.#server.isSplit) this.history.note('split', {});
      if (isSplit) this.#disturbances.reach('split');
      this.#server.isSplit = isSplit;
    };
  }

  /** @returns the first command; undefined if its plan does nothing */
  async #prepare(): Promise<Line | undefined> {
    const { by, goal, drained = [], settings, removes, timeoutS = 1800, nodes } = this.#drawn;
    const [scene, { site }] = [this.#scene, this.#scene];
    const network = scene.write('network.json', this.#network);
    const config = ['--config', scene.write('config.json', { ...settings, network })];
    if (goal === 'make-room') {
      const free = MILLICORES - Math.min(...Object.keys(nodes).map((name) => requestedOn(scene, name)));
      site.cluster.apps.set('large', app('large', 1, Math.min(MILLICORES - 100, free + 400), 64));
    }
    await site.wait(2.1);
    this.#disturbances.reach('plan');
    await site.wait(0.25);
    if (by === 'drain' || by === 'evict-rest') {
      this.history.note('planned', { empties: drained, isShort: false, savedPercent: 0 });
      const evicting = by === 'drain' ? [] : ['--force'];
      return [
        'drain',
        ...drained,
        '--yes',
        `--timeout=${timeoutS}s`,
        '--delete-emptydir-data',
        ...evicting,
        ...config,
      ];
    }
    const flags: Record<string, string[]> = {
      hybrid: ['--strategy=hybrid'],
      evacuate: [`--evacuate=${drained}`],
    };
    if (this.#owner) scene.save(await this.#owner.approve());
    else
      await site.plan(
        ...config,
        ...(this.#drawn.opens ? ['--catalog'] : []),
        ...(goal ? (flags[goal] ?? [`--${goal}`]) : []),
      );
    const { slots, returnable, unmet, cost }: Plan = JSON.parse(readFileSync(scene.file, 'utf8'));
    if (by === 'apply' && slots.length === 0 && !(removes && returnable.length > 0)) return undefined;
    this.#disturbances.target = slots.at(-1)?.moves.at(-1)?.to ?? this.#disturbances.target;
    this.history.note('planned', {
      empties: goal === 'evacuate' ? drained : goal ? [] : slots.flatMap(({ emptied }) => emptied),
      isShort: goal === 'evacuate' && Boolean(unmet?.length),
      savedPercent: Number(cost.savedPercent),
      widestSlot: Math.max(0, ...slots.map(({ moves }) => new Set(moves.map(({ from }) => from)).size)),
    });
    return [
      'apply',
      ...(this.#owner ? ['--deployment', SERVICE.deployment] : [scene.file]),
      '--yes',
      '--drain-timeout=120',
    ];
  }

  /** Opens the run's maintenance window, if it has one. */
  #openWindow(): string | undefined {
    const { windowMin } = this.#drawn;
    if (windowMin === undefined) return undefined;
    const end = MINUTE * (Math.ceil(clock.now / MINUTE) + windowMin);
    this.#disturbances.after((end - clock.now) / 1000, () => {
      if (!this.history.all('opened').some(({ gate }) => gate === 'window'))
        this.#disturbances.close('window');
    });
    return `23:00-${new Date(end).toISOString().slice(11, 16)} UTC`;
  }

  #signal(name: Signal): void {
    if (!this.#isActive) return;
    this.history.note('signal', { name });
    if (name === 'kill' || !process.emit(name, name)) this.#server.isCutOff = true;
  }

  async #noteExit(name: string, code: Entry<'exit'>['code'], firstLine: number): Promise<void> {
    const { site } = this.#scene;
    this.#isActive = false;
    if (code === 'killed') {
      // A timer that has just fired would set the next one.
      await site.wait(1, () => true);
      site.agent.kill();
    }
    const { blip } = this.#server;
    Object.assign(this.#server, { isCutOff: false, blip: undefined });
    const status = await site.agent.status();
    this.#server.blip = blip;
    const said = site.lines.slice(firstLine).join('\n');
    this.history.note('exit', { name, code, said, status, ...stateOf(this.#scene) });
    await this.#owner?.noteState();
  }

  async #run([name, ...argv]: Line): Promise<void> {
    const { site } = this.#scene;
    const { length } = site.lines;
    let code: Entry<'exit'>['code'] | undefined;
    this.history.note('command', { name, ...stateOf(this.#scene) });
    if (this.#owner?.isServerDown) this.history.note('unreachable', {});
    this.#isActive = true;
    void site
      .begin(COMMANDS[name], ...argv, ...(this.#owner ? SERVED : []), '--take-over')
      .catch((error: Error) => {
        const isExpected = error instanceof Failure || error instanceof ApiError;
        site.lines.push(`error: ${isExpected ? error.message : error.stack}`);
        return isExpected ? 1 : ('crash' as const);
      })
      .then((value) => (code = value));
    const isOver = () => code !== undefined || this.#server.isCutOff;
    const isParked = () =>
      site.lines
        .slice(length)
        .slice(-8)
        .some((line) => line.startsWith('Waiting for the maintenance window'));
    // A resumed drain has no timeout, so it waits for its slowest pod to stop.
    const stopS = Math.max(...Object.values(this.#drawn.apps).map(([, , more]) => more?.stop?.needsS ?? 0));
    await site.wait(
      this.#drawn.by === 'apply' || name === 'rollback' ? 240 : 31 + (name === 'resume' ? stopS / 60 : 0),
      () => isOver() || isParked(),
    );
    if (!isOver()) {
      if (!isParked()) this.history.note('hangs', { name });
      this.#signal('SIGINT');
      await site.wait(1, isOver);
    }
    await this.#noteExit(name, code ?? 'killed', length);
  }

  async #playCommands(first: Line): Promise<void> {
    const [{ site }, { history }] = [this.#scene, this];
    const { soakMin, stop, removes, removesByCommand, opens, events, sequelS = 2 } = this.#drawn;
    const window = this.#openWindow();
    const flags = [
      window && `--window=${window}`,
      soakMin && `--soak=${soakMin}m`,
      removes && `--emptied=${removesByCommand ? REMOVE : 'karpenter'}`,
      opens && `--open=${opens === 'karpenter' ? opens : OPEN[opens]}`,
      events.some((event) => event.do === 'health') && `--health=test ! -e '${this.#disturbances.alarm}'`,
      stop,
      this.#drawn.flags,
    ];
    const line: Line = [...first, ...flags.flatMap((flag) => flag || [])];
    await this.#run(line);
    if (history.has('unreachable') && !history.has('run')) {
      await this.#owner?.beforeSequel();
      await this.#run(line);
    }
    // The person tries once after a failure, and again after each interruption.
    for (let tries = 0; site.hasRun && !history.has('hangs'); tries++) {
      if (
        tries > 0 &&
        !history.since('command').has('signal', 'closed', 'blip', 'unreachable') &&
        !this.#awaitsCommit()
      )
        break;
      this.#disturbances.reach('stopped');
      await site.wait(sequelS / 60);
      await this.#owner?.beforeSequel();
      // A command that cannot reach the API server does not start.
      await site.wait(1, () => (this.#server.blip?.until ?? 0) <= clock.now);
      for (const gate of ['health', 'window'] as const) this.#disturbances.open(gate);
      await this.#run(this.#sequel(first));
    }
  }

  #awaitsCommit(): boolean {
    return /waiting for kubectl restow commit/.test(this.history.last('exit')?.status ?? '');
  }

  #sequel(first: Line): Line {
    const { sequel = 'resume', windowMin } = this.#drawn;
    if (sequel !== 'resume') return sequel.split(' ') as Line;
    if (this.#awaitsCommit()) return ['commit', '--yes'];
    if (first[0] === 'drain' && !this.history.has('closed')) return first;
    return ['resume', '--yes', ...(windowMin ? ['--window=00:00-24:00'] : [])];
  }

  readonly #withNetwork = (config: AgentConfig) => Object.assign(config, { statedNetwork: this.#network });

  /** @param isUnlimited whether to leave out the drawn planning settings and latency limits */
  #startAgent(more: object, isUnlimited = false): Promise<void> {
    const { settings, removes, soakMin, approves } = this.#drawn;
    const { restarts, reserve, allowRecreate, nodesPerSlot, ...planning } = settings;
    const policy = {
      ...{ restarts, reserve, allowRecreate, nodesPerSlot, surplusFor: '0s', maxUnreadyNodes: '50%' },
      ...(soakMin && { soak: `${soakMin}m` }),
      ...more,
    };
    const config = {
      ...(!isUnlimited && { planning }),
      ...(removes && { emptied: 'karpenter' }),
      ...(approves && APPROVE_MODE),
    };
    return this.#scene.site.startAgent(config, policy, isUnlimited ? undefined : this.#withNetwork);
  }

  async #playAgent(): Promise<void> {
    const [{ site }, { history }] = [this.#scene, this];
    const window = this.#openWindow();
    const { length } = site.lines;
    history.note('command', { name: 'agent', ...stateOf(this.#scene) });
    await this.#startAgent(window ? { windows: [window] } : {});
    this.#approver?.attend();
    await this.#awaitRest(length);
    for (let day = 2; day <= (this.#drawn.days ?? 1) && !site.hasRun; day++) {
      clock.now += DAY;
      history.note('day', {});
      // The agent first retries what has failed. Only a pod that starts after that is news to it.
      site.agent.restart(this.#withNetwork);
      await this.#awaitRest(length);
      for (const [i, registry] of [...new Set(REGISTRIES)].entries())
        site.cluster.addDaemon(
          app(`daily${day}${i}`, 0, 0, 1, { kind: 'DaemonSet', registry, pullsAlways: true }),
        );
      await site.wait(2.1);
      site.agent.restart(this.#withNetwork);
      await this.#awaitRest(length);
    }
  }

  /** Restarts the agent whenever it stops, until it has nothing more to do. */
  async #awaitRest(firstLine: number): Promise<void> {
    const [{ site }, { history }] = [this.#scene, this];
    const { sequelS = 2, events } = this.#drawn;
    const [startedAt, reopens] = [clock.now, events.some((event) => event.do === 'switch' && event.forS)];
    const isGone = () => this.#server.isCutOff || !site.agent.isWorking;
    let busyAt = clock.now;
    const isAtRest = (): boolean => {
      const isHeld =
        reopens && history.all('closed', 'opened').findLast(({ gate }) => gate === 'switch')?.is === 'closed';
      const isRunning = site.store
        .all<{ data?: { progress?: string } }>('configmaps')
        .some(({ data }) => data?.progress?.includes('"paused"') === false);
      if (isRunning || isHeld) busyAt = clock.now;
      return clock.now - busyAt > IDLE_MS || (!site.hasRun && clock.now - startedAt > 60 * MINUTE);
    };
    for (;;) {
      this.#isActive = true;
      await site.wait(300, () => isGone() || isAtRest());
      if (!isGone()) break;
      await this.#noteExit('agent', this.#server.isCutOff ? 'killed' : 0, firstLine);
      this.#disturbances.reach('stopped');
      await site.wait(sequelS / 60);
      site.agent.restart(this.#withNetwork);
      busyAt = clock.now;
    }
    if (!isAtRest()) history.note('hangs', { name: 'agent' });
    site.agent.kill();
    await this.#noteExit('agent', 0, firstLine);
  }
}

/** @param log gets Restow's output and the history, with the time of each line */
export function playRun(drawn: Drawn, log: (line: string) => void): Promise<History> {
  const { nodes, apps, traits = {}, sweeper = 'none', removes = false } = drawn;
  return Site.play({ prices: {}, hasKarpenter: removes }, async (site) => {
    site.sweeper = sweeper === 'gates' ? 'elected' : sweeper;
    site.cluster.startMsOf = () => 5000;
    await story('', nodes, apps, async () => undefined).play(site);
    for (const name of Object.keys(traits).filter((each) => traits[each].hasService)) {
      const spec = { selector: { app: name }, ports: [{ port: 80 }] };
      site.store.put({ apiVersion: 'v1', kind: 'Service', metadata: { name, namespace: 'shop' }, spec });
    }
    if (drawn.opens) site.store.put(NODE_POOL);
    if (drawn.poolBudget) site.store.put(nodePoolWith(drawn.poolBudget));
    if (drawn.sparePods) site.cluster.limitPods(drawn.sparePods);
    const push = site.lines.push.bind(site.lines);
    site.lines.push = (line) => {
      log(`${new Date().toISOString().slice(11, 19)} ${line.trimEnd()}`);
      return push(line);
    };
    const player = new Player(new Scene(site), drawn);
    await player.play();
    return player.history;
  });
}
