import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { plan, toSnapshot } from '../../../../client/library.ts';
import { loadHighs } from '../../../../server/highs.ts';
import { DEFAULT_WORK_LIMIT, type Options } from '../../../../src/model/options.ts';
import type { TypeLimit } from '../../../../src/model/problem/type-limit.ts';
import { withDefaults } from '../../../../src/model/request/defaults.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { withPermissions } from '../../../../src/planning/solve-request.ts';
import { SMALL } from '../../../../src/solver/auto/tuning.ts';
import { rankedTypes } from '../../../../src/solver/core/chosen-types.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { toSchedule } from '../../../../src/solver/core/schedule.ts';
import { prepare } from '../../../../src/solver/prepare.ts';
import { decodeRun, encodeRun } from '../../../../src/solver/run/run-state.ts';
import { nextStep, type Run, runStrategy } from '../../../../src/solver/run/run-strategy.ts';
import { catalogOf, drawFleet, fleetSnapshot, machineTypes } from '../../../generate/fleet.ts';

const engine = createEngine(loadHighs);
const names = Array.from({ length: 32 }, (_, i) => `old-${i}`);
const snapshot: Snapshot = {
  nodes: names.map((name) => ({ name, pricePerHour: 30, allocatable: { cpu: 8 } })),
  workloads: names.map((name, i) => ({
    name,
    requests: { cpu: '500m' },
    replicas: { [name]: i < 28 ? 5 : 4 },
  })),
};
// Larger types are a little cheaper per core.
const options: Options = {
  reserve: { nodeLoss: true },
  typesPerGroup: 1,
  openable: [4, 6, 8, 16].map((cpu) => ({
    name: `cores-${cpu}`,
    count: 30,
    pricePerHour: `${cpu}.1`,
    allocatable: { cpu },
    labels: { 'node.kubernetes.io/instance-type': `cores-${cpu}` },
  })),
};

test('a reserve for node loss makes a smaller type the best, although it costs more per core', async () => {
  const bestWith = async (reserve: Options['reserve']) => {
    const { problem } = await prepare(snapshot, { ...options, reserve }, 'test');
    const limit = problem.typeLimit as TypeLimit;
    const [types] = limit.groups;
    const mix = toSchedule(Array.from(problem.groupCount, (count, group) => [group, types[0][0], 1, count]));
    return problem.nodeNames[types[rankedTypes(problem, limit, mix)[0][0]][0]];
  };
  expect(await bestWith('none')).toBe('cores-16-new-1');
  expect(await bestWith(options.reserve)).toBe('cores-4-new-1');
});

test('under a reserve for node loss, a type in all zones goes before a slightly cheaper one in one zone', async () => {
  const zones = ['a', 'b', 'c'];
  const pool = (type: string, location: string, pricePerHour: string) => ({
    name: `${type}-${location}`,
    count: 5,
    location,
    pricePerHour,
    allocatable: { cpu: 4 },
    labels: { 'node.kubernetes.io/instance-type': type },
  });
  const openable = [pool('local', 'a', '3.8'), ...zones.map((zone) => pool('common', zone, '4'))];
  const zonal = {
    ...snapshot,
    nodes: snapshot.nodes.map((node, i) => ({ ...node, location: zones[i % 3] })),
  };
  const bestWith = async (reserve: Options['reserve']) => {
    const { problem } = await prepare(zonal, { ...options, openable, reserve }, 'test');
    const limit = problem.typeLimit as TypeLimit;
    const mix = toSchedule([[0, problem.nodeNames.indexOf('local-a-new-1'), 1, 1]]);
    return problem.nodeNames[limit.groups[0][rankedTypes(problem, limit, mix)[0][0]][0]];
  };
  expect(await bestWith('none')).toBe('local-a-new-1');
  expect(await bestWith(options.reserve)).toBe('common-a-new-1');
});

test('a group that the free mix leaves alone tries its cheapest node first', async () => {
  const { problem } = await prepare(snapshot, options, 'test');
  const limit = problem.typeLimit as TypeLimit;
  const [ranked] = rankedTypes(problem, limit, toSchedule([]));
  expect(ranked.map((type) => problem.nodeNames[limit.groups[0][type][0]])).toEqual(
    [4, 6, 8, 16].map((cpu) => `cores-${cpu}-new-1`),
  );
});

test('two new nodes replace three, although the spread allows only one order of moves', async () => {
  const zone = 'topology.kubernetes.io/zone';
  const zones = ['a', 'b', 'c'];
  const labels = { app: 'web' };
  const spread = { maxSkew: 1, topologyKey: zone, labelSelector: { matchLabels: labels } };
  const cluster: Snapshot = {
    nodes: zones.map((z) => ({ name: z, pricePerHour: 10, allocatable: { cpu: 8 }, labels: { [zone]: z } })),
    workloads: [
      {
        name: 'web',
        labels,
        requests: { cpu: '500m' },
        replicas: { a: 1, b: 1 },
        topologySpreadConstraints: [{ ...spread, whenUnsatisfiable: 'DoNotSchedule' }],
      },
      ...['b', 'c'].map((z) => ({
        name: `db-${z}`,
        requests: { cpu: '500m' },
        replicas: { [z]: 1 },
        nodeSelector: { [zone]: z },
      })),
      // Too many replicas for a proof.
      ...names.map((name, i) => ({ name, requests: { cpu: '100m' }, replicas: { [zones[i % 3]]: 1 } })),
    ],
  };
  const openable = zones.flatMap((z) =>
    [4, 8].map((cpu) => ({
      name: `cores-${cpu}-${z}`,
      count: 3,
      pricePerHour: cpu,
      allocatable: { cpu },
      labels: { [zone]: z, 'node.kubernetes.io/instance-type': `cores-${cpu}` },
    })),
  );
  // The databases need a node in b and one in c, and the cheapest costs 4.
  const { cost } = await plan(cluster, { openable, typesPerGroup: 1 });
  expect(Number(cost.after)).toBe(8);
});

test('a search that is stored after every short step chooses the same types', async () => {
  const openable = catalogOf(machineTypes(2), 5);
  const { problem, strategy } = await prepare(
    fleetSnapshot(drawFleet(50, 1)),
    { ...options, openable },
    'test',
  );
  let run: Run | undefined;
  while (!run?.done)
    run = decodeRun(encodeRun(await nextStep(problem, strategy, DEFAULT_WORK_LIMIT, engine, run, 40_000)));
  const whole = await runStrategy(problem, strategy, DEFAULT_WORK_LIMIT, engine);
  expect(problem.groups).toBeGreaterThan(SMALL);
  expect(run.binding).toContain('typesPerGroup');
  expect([run.best, run.work]).toEqual([whole.schedule, whole.work]);
});

test("the types of the free mix are compared, whatever the steps' size", async () => {
  const dump = JSON.parse(readFileSync('examples/cluster/objects.json', 'utf8'));
  const usual = { snapshot: toSnapshot(dump, { estimatePrices: true }).snapshot, options: {} };
  const typed = withPermissions(usual, { catalog: true, typesPerGroup: 1 });
  // The known gain is that without room for a zone's loss, and for the pending pods.
  const tight = { ...usual, options: { reserve: { zoneLoss: false }, keepRoom: false } };
  const first = await plan(tight);
  const step = await plan(withPermissions(tight, { catalog: true, typesPerGroup: 1 }));
  expect(730 * (Number(first.bill?.after) - Number(step.bill?.after))).toBeGreaterThanOrEqual(204);

  const { problem, strategy } = await prepare(
    typed.snapshot,
    withDefaults(typed.snapshot, typed.options),
    'test',
  );
  let run: Run | undefined;
  while (!run?.done)
    run = decodeRun(encodeRun(await nextStep(problem, strategy, DEFAULT_WORK_LIMIT, engine, run, 33_000)));
  const whole = await runStrategy(problem, strategy, DEFAULT_WORK_LIMIT, engine);
  expect([run.best, run.work]).toEqual([whole.schedule, whole.work]);
});
