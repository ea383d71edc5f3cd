import { expect, test } from 'vitest';
import { plan, report } from '../../../../client/library.ts';
import { loadHighs } from '../../../../server/highs.ts';
import type { ReadyRequest } from '../../../../src/model/options/ready.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import { ZONE } from '../../../../src/model/scheduling/pod-selection.ts';
import type { Snapshot, Workload } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { type SolvedStep, solveStep } from '../../../../src/solver/solve-step.ts';
import { cluster, offers, ZONES } from '../../../generate/even-places.ts';
import { random } from '../../../generate/random.ts';

const engine = createEngine(loadHighs);
const reserve = { zoneLoss: true };
const NODE_MILLICORES = 4000;

/** Workloads of one to six replicas with pods of many sizes, dealt out over the zones. Some have a required zone spread. */
function drawn(perZone: number, load: number, seed: number): Snapshot {
  const draws = random(seed);
  const { nodes } = cluster(perZone, 0);
  const used = new Map(nodes.map(({ name }) => [name, 0]));
  const workloads: Workload[] = [];
  for (let total = 0, turn = 0; total < load * NODE_MILLICORES * nodes.length;) {
    const name = `w${workloads.length}`;
    const cpu = draws.pick([100, 250, 250, 500, 1000]);
    const replicas: Record<string, number> = {};
    for (let left = draws.pick([1, 2, 3, 6]); left > 0; left--, total += cpu) {
      const zone = 'abc'[turn++ % 3];
      const [[node, amount]] = [...used].filter(([each]) => each[0] === zone).sort((a, b) => a[1] - b[1]);
      used.set(node, amount + cpu);
      replicas[node] = (replicas[node] ?? 0) + 1;
    }
    const labels = { app: name };
    const spread = {
      maxSkew: 1,
      topologyKey: ZONE,
      whenUnsatisfiable: 'DoNotSchedule' as const,
      labelSelector: { matchLabels: labels },
    };
    const topologySpreadConstraints = workloads.length % 5 === 0 ? [spread] : [];
    workloads.push({ name, labels, requests: { cpu: `${cpu}m` }, replicas, topologySpreadConstraints });
  }
  return { nodes, workloads };
}

function nodesAfter({ nodes }: Snapshot, made: Plan): string[] {
  const removed = new Set(nodesToRemove(made));
  return [...nodes.map(({ name }) => name), ...(made.opened ?? []).map(({ node }) => node)].filter(
    (name) => !removed.has(name),
  );
}

/** The share of a zone's pods that stay Pending if each, in a random order, goes to the emptiest node. The worst zone counts. */
function strandedShare(snapshot: Snapshot, made: Plan): number {
  const draws = random(1);
  const sizes = new Map(
    snapshot.workloads.map(({ name, requests }) => [
      `default/${name}`,
      Number.parseInt(`${requests['cpu']}`, 10),
    ]),
  );
  const pods = made.placement.flatMap(({ workload, nodes }) =>
    Object.entries(nodes).flatMap(([node, length]) =>
      Array.from({ length }, () => ({ node, cpu: sizes.get(workload) as number })),
    ),
  );
  const shareIn = (zone: string): number => {
    const free = nodesAfter(snapshot, made)
      .filter((name) => name[0] !== zone)
      .map((name) =>
        pods.reduce((left, { node, cpu }) => (node === name ? left - cpu : left), NODE_MILLICORES),
      );
    const lost = draws.shuffled(pods.filter(({ node }) => node[0] === zone));
    let pending = 0;
    for (const { cpu } of lost) {
      const emptiest = free.indexOf(Math.max(...free));
      if (free[emptiest] >= cpu) free[emptiest] -= cpu;
      else pending += 1;
    }
    return pending / lost.length;
  };
  const ORDERS = 10;
  return Math.max(
    ...[...'abc'].map(
      (zone) => Array.from({ length: ORDERS }, () => shareIn(zone)).reduce((a, b) => a + b) / ORDERS,
    ),
  );
}

test('a large cluster keeps even zones, which strand hardly any pod', async () => {
  const snapshot = drawn(100, 0.35, 1);
  const made = await plan(snapshot, { reserve });
  const counts = ZONES.map(
    (_, z) => nodesAfter(snapshot, made).filter((name) => name[0] === 'abc'[z]).length,
  );
  expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(4);
  expect(Number(made.objective.levels[0].withinMargin?.gap)).toBeLessThanOrEqual(0.01);
  expect(strandedShare(snapshot, made)).toBeLessThanOrEqual(0.02);
});

test('a job, which stores its state between the stages of the balance, keeps the same spares', async () => {
  const request = readPlanRequest({ snapshot: drawn(40, 0.35, 4), options: { reserve } }) as ReadyRequest;
  const steps: SolvedStep[] = [];
  while (!steps.at(-1)?.isOver)
    steps.push(await solveStep(request, engine, 'test', steps.at(-1)?.state.slice()));
  const whole = await solve(request.snapshot, request.options, engine, 'test');
  expect([steps.at(-1)?.solution, whole.rejected]).toEqual([whole, []]);
});

test('rented room strands as few', async () => {
  const snapshot = drawn(40, 0.75, 2);
  const made = await plan(snapshot, { reserve, repair: true, openable: offers(40) });
  expect([made.unmet, made.opened?.length]).toEqual([[], expect.toSatisfy((count: number) => count > 10)]);
  expect(strandedShare(snapshot, made)).toBeLessThanOrEqual(0.02);
});

test('a report states the gap within the margin', async () => {
  const { facts } = await report(drawn(10, 0.35, 3), { reserve, workLimit: 100_000 });
  expect(facts[0]).toMatch(/gap at most .* within the margin for an outage/);
});
