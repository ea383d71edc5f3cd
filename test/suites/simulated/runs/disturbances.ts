/** Carries out the events of a drawn run, each at its moment. */
import { rmSync, writeFileSync } from 'node:fs';
import type { ConfigMap } from 'kubernetes-types/core/v1';
import { pause } from '../../../../client/commands/pause.ts';
import { perform } from '../acts/person.ts';
import { isUp, nameOf } from '../cluster.ts';
import type { Site } from '../marks/site.ts';
import type { LivePod } from '../ordinary/cluster.ts';
import type { Scene } from '../rules/scene.ts';
import { type ApiServer, factsOf } from './api-server.ts';
import { fill, makeChange } from './changes.ts';
import type { Disturbance, Drawn, Moment, Signal, StartFailure } from './drawn.ts';
import type { Gate, History } from './history.ts';
import { Kubelets } from './kubelets.ts';
import { isReplacement, openMoves, slotUnderWay } from './state.ts';

export const NOTICE = { spec: { taints: [{ key: 'cloud.example/terminating', effect: 'NoSchedule' }] } };

export function setStopSwitch({ store }: Site, isOn: boolean): void {
  const annotations = isOn ? { 'restow.dev/paused': 'true' } : {};
  store.put({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'restow-system', annotations } });
}

export class Disturbances {
  /** A node that the plan moves a pod to. */
  target: string;
  onSignal: (name: Signal) => void = () => undefined;
  onServerDown: (isDown: boolean) => void = () => undefined;
  readonly #scene: Scene;
  readonly #drawn: Drawn;
  readonly #history: History;
  readonly #server: ApiServer;
  readonly #waiting: Set<Disturbance>;
  #failing: Extract<Disturbance, { do: 'fail' }> | undefined;
  /** The pods of StatefulSets that a kubelet has refused, each with its node. */
  readonly #refused = new Set<string>();
  #isOver = false;

  constructor(scene: Scene, drawn: Drawn, history: History, server: ApiServer) {
    this.#scene = scene;
    this.#drawn = drawn;
    this.#history = history;
    this.#server = server;
    this.#waiting = new Set(drawn.events.concat(drawn.approves?.change ?? []));
    this.target = Object.keys(drawn.nodes).findLast((name) => !drawn.drained?.includes(name)) ?? '';
    const { cluster } = scene.site;
    const kubelets = new Kubelets(cluster, drawn.traits);
    kubelets.faultOf = (pod) => this.#faultOf(pod);
    kubelets.onArrival = (pod, failure, workS) =>
      history.note('placed', { ...factsOf(pod), isSteered: isReplacement(pod), failure, workS });
    cluster.startMsOf = ({ name }) => 1000 * (drawn.traits?.[name]?.startS ?? 0) || undefined;
  }

  /** The health check fails while this file exists. */
  get alarm(): string {
    return `${this.#scene.file}.alarm`;
  }

  reach(moment: Moment): void {
    for (const event of this.#waiting) {
      if (event.at !== moment) continue;
      this.#waiting.delete(event);
      // The model's controllers must finish their pass first.
      if (moment !== 'rest' && (event.afterS || /^(pod|restart|split|last)/.test(moment)))
        this.after(event.afterS ?? 0, () => this.#strike(event));
      else if (!this.#isOver) this.#strike(event);
    }
  }

  after(seconds: number | undefined, act: () => void): void {
    if (seconds !== undefined)
      this.#scene.site.cluster.after(1000 * seconds + 1, () => this.#isOver || act());
  }

  end(): void {
    this.#isOver = true;
    this.#server.blip = undefined;
    this.onServerDown(false);
  }

  close(gate: Gate): void {
    this.#history.note('closed', { gate, underWay: slotUnderWay(this.#scene) });
  }

  open(gate: Gate): void {
    if (gate === 'health') rmSync(this.alarm, { force: true });
    if (gate === 'switch') setStopSwitch(this.#scene.site, false);
    this.#history.note('opened', { gate });
  }

  #strike(event: Disturbance): void {
    const { site } = this.#scene;
    switch (event.do) {
      case 'fail':
        this.#failing = event;
        this.after(event.forS, () => (this.#failing = undefined));
        break;
      case 'pause':
        // The command fails if there is no run, or no API server. Its request counts even if only the answer was lost.
        site.begin(pause).then(
          () => this.close('pause'),
          () =>
            site.store.all<ConfigMap>('configmaps').some(({ data }) => data?.['wish'] === 'pause') &&
            this.close('pause'),
        );
        break;
      case 'health':
        writeFileSync(this.alarm, '');
        this.close('health');
        break;
      case 'switch':
        setStopSwitch(site, true);
        this.close('switch');
        this.after(event.forS, () => this.open('switch'));
        break;
      case 'signal':
        this.onSignal(event.name);
        break;
      case 'server-down':
        this.onServerDown(true);
        this.#history.note('unreachable', {});
        this.after(event.forS, () => this.onServerDown(false));
        break;
      case 'blip':
        this.#server.blip = { ...event };
        break;
      case 'change':
        this.#history.note('change', {
          change: event.change,
          app: event.app,
          node: event.change === 'lost-node' ? event.node : this.target,
        });
        // An owner who scales states the whole count, which takes the place of Restow's.
        if (event.change.startsWith('scale')) this.#server.extra.delete(event.app);
        makeChange(this.#scene, event, this.target);
        break;
      case 'block':
        this.#blockRestart(event);
        break;
      case 'break':
        this.#breakNode(event.node);
        break;
      case 'squeeze':
        this.#squeeze();
        break;
      case 'outage':
        this.#failNodes(event);
        break;
      case 'act':
        this.#history.note('act', { act: event.act });
        perform(site, event.act, event.choice, () => this.#server.cloud.addStranger());
        break;
      case 'slow':
        site.cluster.startMsOf = () => 1000 * event.startS;
    }
  }

  #blockRestart({ how, cordonsSource }: Extract<Disturbance, { do: 'block' }>): void {
    const { site } = this.#scene;
    const { pod, app = '' } = this.#history.all('stop').findLast(({ isNeeded }) => isNeeded) ?? {};
    const move = openMoves(this.#scene).find(({ replica }) => replica === pod);
    if (move === undefined) return;
    const block = (change: typeof how, node: string): void => {
      if (!site.nodes().includes(node)) return;
      this.#history.note('change', { change, app, node });
      if (change === 'fill') fill(this.#scene, node);
      // Only a node that was uncordoned first shows that the cordon is the person's.
      else for (const isCordoned of [false, true]) site.cordon(node, isCordoned);
    };
    block(how, move.to);
    if (cordonsSource) block('cordon', move.from);
  }

  #breakNode(name: string): void {
    const { cluster, store } = this.#scene.site;
    const fault = { type: 'NetworkingReady', status: 'False', lastTransitionTime: new Date().toISOString() };
    this.#history.note('broken', { node: name });
    for (const { status, ...node } of cluster.nodes.filter((each) => nameOf(each) === name))
      store.put({ ...node, status: { ...status, conditions: [...(status?.conditions ?? []), fault] } });
  }

  #squeeze(): void {
    const { apps } = this.#scene.site.cluster;
    const moves = openMoves(this.#scene);
    const node = moves.at(-1)?.to;
    if (node === undefined) return;
    const needed = moves
      .filter(({ to }) => to === node)
      .reduce((sum, { workload }) => sum + (apps.get(workload.split(/[/#]/)[1])?.cpu ?? 0), 0);
    this.#history.note('change', { change: 'fill', app: '', node });
    fill(this.#scene, node, needed - 1);
  }

  #failNodes({ of, where, choice, staleS, forS }: Extract<Disturbance, { do: 'outage' }>): void {
    const { site } = this.#scene;
    const { cluster } = site;
    const replacements = cluster.pods.filter(isReplacement);
    const starting = replacements.filter((pod) => !isUp(pod));
    const target = (starting.length > 0 ? starting : replacements).map(({ spec }) => spec?.nodeName).join('');
    const among = [...({ source: site.cordoned, target, any: '' }[where] || site.inUse)].filter((name) =>
      cluster.machines.has(name),
    );
    const first = among[choice % among.length];
    if (first === undefined) return;
    if (of === 'notice') {
      this.#history.note('notice', { node: first });
      site.edit(first, NOTICE);
      return;
    }
    const zone = cluster.hosts.filter(
      (host) => of === 'zone' && host.zone === cluster.machines.get(first)?.zone,
    );
    for (const node of new Set([first, ...zone.map(({ name }) => name)])) {
      this.#history.note('died', { node, hasRun: site.hasRun });
      // The nodes of a zone are not all noticed at once.
      cluster.fail(node, node === first ? 0 : (choice % 3) * 5000, 1000 * staleS);
      this.after(forS, () => cluster.recover(node));
    }
  }

  #faultOf({ pod, app }: LivePod): StartFailure | undefined {
    const facts = factsOf(pod);
    if (this.#history.last('broken')?.node === facts.node) return 'ContainerCreating';
    const { how, where = '', sparesOwners } = this.#failing ?? {};
    const places = [
      'all',
      app.name,
      app.registry ?? 'docker.io',
      facts.node,
      facts.node === this.target && 'target',
      !this.#drawn.apps[app.name]?.[0].includes(facts.node) && 'elsewhere',
    ];
    if (!where.split(' ').every((place) => places.includes(place))) return undefined;
    if (isReplacement(pod) && app.kind === 'Deployment') return how;
    if (sparesOwners || how !== 'rejected') return sparesOwners ? undefined : how;
    // The model's controllers have no back-off, so they would replace a rejected pod without end.
    const key = `${facts.pod} ${facts.node}`;
    if (app.kind !== 'StatefulSet' || this.#refused.has(key)) return undefined;
    this.#refused.add(key);
    return how;
  }
}
