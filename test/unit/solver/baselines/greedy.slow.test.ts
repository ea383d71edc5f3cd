/** `auto` against a greedy drain that shares no code with it. */
import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { answerCheck } from '../../../../src/model/check/answer.ts';
import { money } from '../../../../src/model/decimal.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { random } from '../../../generate/random.ts';

const SEEDS = process.env['RESTOW_LONG'] ? 300 : 12;
const HOST = 'kubernetes.io/hostname';
const engine = createEngine(loadHighs);

interface App {
  name: string;
  needs: number[];
  avoids: string[];
  mostPerNode: number | undefined;
  isPinned: boolean;
}

interface Host {
  name: string;
  price: number;
  size: number[];
  pods: { app: App; name: string; from: string }[];
}

const used = ({ pods }: Host, k: number) => pods.reduce((sum, { app }) => sum + app.needs[k], 0);

function accepts(host: Host, app: App): boolean {
  const apps = host.pods.map((pod) => pod.app);
  return (
    app.needs.every((need, k) => used(host, k) + need <= host.size[k]) &&
    apps.every((other) => !other.avoids.includes(app.name) && !app.avoids.includes(other.name)) &&
    apps.filter((other) => other === app).length < (app.mostPerNode ?? Number.POSITIVE_INFINITY)
  );
}

function draw(seed: number, nodes: number): Host[] {
  const rng = random(seed);
  const hosts = Array.from({ length: nodes }, (_, n): Host => {
    const cores = rng.pick([8, 16, 32]);
    return { name: `n${n}`, price: cores * rng.pick([4, 5]), size: [cores, 4 * cores], pods: [] };
  });
  const count = rng.pick([1, 2]) * nodes;
  for (let w = 0; w < count; w++) {
    const app = {
      name: `w${w}`,
      needs: [rng.int(1, 4), rng.int(1, 16)],
      avoids: Array.from({ length: rng.pick([0, 1, 5]) }, () => `w${rng.int(0, count - 1)}`),
      mostPerNode: rng.pick([undefined, 1, 2]),
      isPinned: rng.chance(0.03),
    };
    for (let i = rng.int(1, 3); i > 0; i--) {
      const host = rng.pick(hosts);
      if (accepts(host, app)) host.pods.push({ app, name: `${app.name}-${i}`, from: host.name });
    }
  }
  return hosts.filter(({ pods }) => pods.length > 0);
}

function snapshotOf(hosts: Host[]): Snapshot {
  const selecting = (values: string[]) => ({
    topologyKey: HOST,
    labelSelector: { matchExpressions: [{ key: 'app', operator: 'In' as const, values }] },
  });
  const pods = hosts.flatMap((host) => host.pods);
  return {
    nodes: hosts.map(({ name, price, size }) => ({
      name,
      pricePerHour: price,
      allocatable: { cpu: size[0], memory: `${size[1]}Gi` },
    })),
    workloads: Array.from(
      Map.groupBy(pods, ({ app }) => app),
      ([{ name, needs, avoids, mostPerNode, isPinned }, own]) => ({
        name,
        labels: { app: name },
        requests: { cpu: needs[0], memory: `${needs[1]}Gi` },
        replicas: own.map((pod) => ({ name: pod.name, node: pod.from })),
        movable: !isPinned,
        ...(avoids.length > 0 && {
          affinity: {
            podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [selecting(avoids)] },
          },
        }),
        ...(mostPerNode && {
          topologySpreadConstraints: [
            { ...selecting([name]), maxSkew: mostPerNode, whenUnsatisfiable: 'DoNotSchedule' as const },
          ],
        }),
      }),
    ),
  };
}

/** Empties the nodes with fewest pods first, each pod to the first node that takes it, in one slot. */
function firstFitDrain(given: Host[]) {
  let hosts = given;
  for (const { name } of given.toSorted((a, b) => a.pods.length - b.pods.length)) {
    const others = hosts
      .filter((host) => host.name !== name)
      .map((host) => ({ ...host, pods: [...host.pods] }));
    const isEmptied = hosts
      .find((host) => host.name === name)
      ?.pods.every(
        (pod) => !pod.app.isPinned && others.find((host) => accepts(host, pod.app))?.pods.push(pod),
      );
    if (isEmptied) hosts = others;
  }
  return hosts.flatMap(({ name: to, pods }) =>
    pods
      .filter(({ from }) => from !== to)
      .map(({ app, name, from }) => ({
        workload: `default/${app.name}`,
        replica: name,
        from,
        to,
        mode: 'surge' as const,
      })),
  );
}

async function planOf(snapshot: Snapshot, options: Options) {
  const { plan, rejected } = await solve(snapshot, options, engine, 'test');
  expect(rejected).toEqual([]);
  return plan;
}

test('one work unit gives a plan, and a short search is never behind a first-fit drain', {
  timeout: 3_600_000,
}, async () => {
  for (let seed = 0; seed < SEEDS; seed++) {
    const hosts = draw(seed, [12, 30, 80][seed % 3]);
    const snapshot = snapshotOf(hosts);
    const options = { keepSpread: false };
    const drained = await answerCheck(snapshot, options, { slots: [{ moves: firstFitDrain(hosts) }] });
    expect(drained.violations, `seed ${seed}`).toEqual([]);
    const first = await planOf(snapshot, { ...options, workLimit: 1 });
    const later = await planOf(snapshot, { ...options, workLimit: 120_000 });
    const [greedy, early, late] = [drained.recomputed, first, later].map(({ objective }) =>
      money(objective.levels[0].value),
    );
    expect(Number(first.cost.saved), `seed ${seed}`).toBeGreaterThan(0);
    expect(late, `seed ${seed}`).toBeLessThanOrEqual(early);
    expect(late, `seed ${seed}`).toBeLessThanOrEqual(greedy);
  }
});

test.each<[string, Options]>([
  ['a reserve', { reserve: { rollouts: true, nodeLoss: true } }],
  ['one node per slot', { budgets: { nodesPerSlot: 1 }, maxSlots: 3 }],
  ['few moves', { maxMoves: 5 }],
  ['a pool minimum', { pools: [{ name: 'all', selector: {}, minimum: 480 }] }],
])('one work unit gives a plan for 600 nodes with %s', async (_, options) => {
  const plan = await planOf(snapshotOf(draw(1, 600)), { ...options, workLimit: 1 });
  expect(Number(plan.cost.saved)).toBeGreaterThan(0);
});

test('large pods that strand capacity on every node are regrouped through one gap', async () => {
  // 96 + 64 of 192 leaves 32, which no pod fits. Five nodes hold what six do, as 96 + 96 and 3 × 64.
  const names = Array.from({ length: 60 }, (_, n) => `n${n}`);
  const onEach = Object.fromEntries(names.map((name) => [name, 1]));
  const snapshot: Snapshot = {
    nodes: [...names, 'gap'].map((name) => ({ name, pricePerHour: 10, allocatable: { cpu: 192 } })),
    workloads: [
      { name: 'large', requests: { cpu: 96 }, replicas: { ...onEach, gap: 1 } },
      { name: 'small', requests: { cpu: 64 }, replicas: onEach },
    ],
  };
  expect(Number((await planOf(snapshot, { workLimit: 100_000 })).cost.saved)).toBeGreaterThanOrEqual(80);
});
