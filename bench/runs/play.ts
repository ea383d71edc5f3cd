/** Plays the cases of `bench/runs.ts` with the real commands and agent, on the model of the suite `weeks`. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Kube } from '../../client/cluster/kube.ts';
import { watchCluster } from '../../client/cluster/watch-cache.ts';
import { apply } from '../../client/commands/apply.ts';
import { plan } from '../../client/commands/plan.ts';
import type { Plan } from '../../src/model/plan.ts';
import { random } from '../../test/generate/random.ts';
import { clock } from '../../test/weeks/agent.ts';
import { isUp, MINUTE } from '../../test/weeks/cluster.ts';
import { keepChanging } from '../../test/weeks/large/churn.ts';
import { Fleet, populate } from '../../test/weeks/large/fleet.ts';
import { Site } from '../../test/weeks/marks/site.ts';
import { drawApps } from '../../test/weeks/ordinary/apps.ts';
import { policyBeside } from '../../test/weeks/ordinary/values.ts';
import { Scene } from '../../test/weeks/rules/scene.ts';
import { Client } from '../../test/weeks/runs/client.ts';
import { keepsPoolBudget } from '../../test/weeks/runs/pace.ts';
import { journalSlots } from '../../test/weeks/runs/state.ts';
import { stopwatch } from '../fleets/measure.ts';
import { ModelTime } from './model-time.ts';

const BROKEN_SHARE = 1 / 200;
const LONGEST_RUN_MIN = 180;

interface Shape {
  readonly nodes: number;
  readonly seed: number;
  readonly log: (line: string) => void;
}

type Figures = Record<string, number>;
/** Begins a measurement. @returns a function that reads it */
type Measure = () => () => Figures;

function withFleet(
  { nodes, seed, log }: Shape,
  play: (fleet: Fleet, measure: Measure) => Promise<Figures>,
): Promise<Figures> {
  return Site.play({ prices: {} }, async (site) => {
    const { cluster, store, lines } = site;
    const [traits, model] = [await populate(site, nodes, seed), new ModelTime()];
    model.count(store, 'get', 'create', 'patch', 'replace', 'delete');
    const fleet = new Fleet(site, traits);
    const { wire } = fleet;
    model.count(cluster, 'reconcile', 'playEvents');
    model.count(wire, 'encode');
    const push = lines.push.bind(lines);
    lines.push = (line) => {
      log(`${new Date().toISOString().slice(11, 19)} ${line.slice(0, 300)}`);
      return push(line);
    };
    const pods = cluster.pods.length;
    await site.wait(5);
    return play(fleet, () => {
      const [cpu, { seconds }, { requests, bytes }, { now }, lists] = [
        stopwatch(),
        model,
        wire,
        clock,
        wire.lists('pods'),
      ];
      return () => ({
        pods,
        minutes: (clock.now - now) / MINUTE,
        requests: wire.requests - requests,
        MB: (wire.bytes - bytes) / 1e6,
        podLists: wire.lists('pods') - lists,
        cpuS: cpu() - (model.seconds - seconds),
        modelCpuS: model.seconds - seconds,
        peakMiB: process.resourceUsage().maxRSS / 1024,
      });
    });
  });
}

async function savePlan({ site, file }: Scene): Promise<Plan> {
  await site.begin(plan, '--out', file, '--steps', 'none');
  return JSON.parse(readFileSync(file, 'utf8'));
}

/** Measures from the journal's creation until the run ends or pauses. */
export function playWholeRun(shape: Shape, by: 'apply' | 'agent'): Promise<Figures> {
  return withFleet(shape, async (fleet, measure) => {
    const { scene, history, deployments } = fleet;
    const { site } = scene;
    const draws = random(shape.seed + 1);
    for (const { name } of draws.shuffled(deployments).slice(0, Math.ceil(BROKEN_SHARE * deployments.length)))
      fleet.broken.set(name, 'ImagePullBackOff');
    keepChanging(fleet, draws);
    let begun: { planned: string[]; blocked: string[]; read: () => Figures } | undefined;
    history.onEntry = ({ is }) => {
      if (is === 'run')
        begun ??= {
          planned: journalSlots(scene).flatMap(({ emptied }) => emptied),
          blocked: fleet.nodesOfBroken,
          read: measure(),
        };
    };
    if (by === 'apply') {
      await savePlan(scene);
      await new Client(site, apply, scene.file, '--yes', '--emptied=karpenter').end(60 * LONGEST_RUN_MIN);
    } else {
      // The run's own client finds the agent's cache by the cluster's title.
      const { title } = new Kube({ kubeconfig: site.agent.kubeconfig });
      watchCluster(Object.assign(site.store, { title }).kube, new AbortController().signal, shape.log);
      await site.startAgent({ emptied: 'karpenter' }, { ...policyBeside('karpenter'), workLimit: undefined });
      await site.wait(LONGEST_RUN_MIN, () => begun && !site.hasRun);
    }
    const { planned, blocked, read } = begun ?? assert.fail('no run began');
    const [used, { removed }] = [read(), fleet];
    const free = planned.filter((node) => !blocked.includes(node));
    return {
      planned: planned.length,
      withoutBroken: free.length,
      removedOfThose: free.filter((node) => removed.includes(node)).length,
      removed: removed.length,
      paused: site.count(/^Paused/),
      moves: history.all('adopted').length,
      lostReplicas: fleet.lostReplicas,
      ...(by === 'agent' && { overBudget: [...keepsPoolBudget(history)].length }),
      ...used,
    };
  });
}

/** Measures the first batch on a quiet cluster, from its first copy to its last adoption. */
export function playBatch(shape: Shape): Promise<Figures> {
  return withFleet(shape, async ({ scene, history }, measure) => {
    await savePlan(scene);
    let [read, figures, copies, moves] = [measure(), {}, 0, 0];
    history.onEntry = ({ is }) => {
      if (is === 'begin' && copies++ === 0) read = measure();
      if (is === 'adopted' && ++moves === copies) figures = { moves, ...read(), ...figures };
    };
    new Client(scene.site, apply, scene.file, '--yes', '--slots=1');
    await scene.site.until(() => 'moves' in figures);
    return figures;
  });
}

/** The duration of a run on a quiet cluster whose pods start in 20 seconds, and stop in 5 to 60. */
export function playStops({ nodes, seed }: Shape): Promise<Figures> {
  return Site.play({ prices: {} }, async (site) => {
    const [scene, { cluster }] = [new Scene(site), site];
    for (let i = 0; i < nodes; i++) cluster.addNode(4, { name: `n${i}` });
    cluster.startMsOf = () => 20_000;
    const apps = drawApps(random(seed), 3500 * nodes).filter(
      ({ kind, isCrashing }) => kind === 'Deployment' && !isCrashing,
    );
    for (const [i, app] of apps.entries()) {
      const needsS = [5, 5, 15, 25, 60, 30][i % 6];
      cluster.apps.set(app.name, { ...app, stop: { needsS, graceS: Math.max(30, needsS) } });
    }
    await site.until(() => cluster.pods.every(isUp));
    const [{ slots }, { now }] = [await scene.plan(), clock];
    assert.equal(await scene.apply(), 0);
    return { moves: slots.flatMap(({ moves }) => moves).length, minutes: (clock.now - now) / MINUTE };
  });
}
