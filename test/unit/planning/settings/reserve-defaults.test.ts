import { describe, expect, test } from 'vitest';
import { outageRoomOf } from '../../../../client/agent/missing-room.ts';
import { withPeakReserve } from '../../../../client/agent/peaks.ts';
import { check, plan, report, toSnapshot } from '../../../../client/library.ts';
import { screenRisks } from '../../../../client/terminal/screen-risks.ts';
import { stillHolds } from '../../../../src/later-checks/later-check.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import { offers } from '../../../generate/even-places.ts';
import { list, node } from '../../kubernetes/objects.ts';
import { app, nodes, ZONE } from '../promised-room.ts';

const NINE = 'a1 a2 a3 b1 b2 b3 c1 c2 c3';
const BRIEFLY = { workLimit: 50_000 };
const WITHOUT = { ...BRIEFLY, reserve: { zoneLoss: false } };
const clusterOf = (cpu, ...more) =>
  toSnapshot(list(nodes(NINE), app('web', NINE, cpu), app('api', NINE, cpu), ...more)).snapshot;
const kept = (made) => NINE.split(' ').filter((name) => !nodesToRemove(made).includes(name));
const cpusAfterOutage = (made) =>
  4 * Math.min(...[...'abc'].map((zone) => kept(made).filter((name) => name[0] !== zone).length));
const POOL = { apiVersion: 'karpenter.sh/v1', kind: 'NodePool', metadata: { name: 'default' }, spec: {} };

describe('the default room for a zone', () => {
  test('survives the plan, and no-zone-loss keeps the rest of the default', async () => {
    const snapshot = clusterOf('750m');
    expect(cpusAfterOutage(await plan(snapshot, BRIEFLY))).toBeGreaterThanOrEqual(13.5);
    const cheaper = await plan(snapshot, WITHOUT);
    expect(cpusAfterOutage(cheaper)).toBeLessThan(13.5);
    expect(cheaper.options.reserve).toEqual({ rollouts: true, nodeLoss: true });
  });

  test.each([
    ['one zone', list(nodes('a1 a2'), app('web', 'a1 a2'))],
    ['a node without a zone', list(nodes('a1 b1'), node('x'), app('web', 'a1 b1 x'))],
    ['an autoscaled group, even without a node', list(nodes('a1 b1'), POOL, app('web', 'a1 b1'))],
  ])('is absent with %s', async (_, objects) => {
    const made = await plan(toSnapshot(objects).snapshot, BRIEFLY);
    expect(made.options.reserve).toEqual({ rollouts: true, nodeLoss: true });
  });

  test.each([
    [{ evacuate: { nodes: ['a1'] } }, undefined],
    [{ rebalance: true }, { rollouts: true }],
    [{ reserve: { nodeLoss: true } }, { nodeLoss: true }],
  ])('is ignored by %j', async (options, reserve) => {
    expect((await plan(clusterOf('750m'), { ...BRIEFLY, ...options })).options.reserve).toEqual(reserve);
  });

  test('keeps the nodes while it is short, but rents nothing, is not unmet and raises no alert', async () => {
    const snapshot = clusterOf('1500m');
    expect(nodesToRemove(await plan(snapshot, BRIEFLY))).toEqual([]);
    const openable = offers(3).map((pool) => ({ ...pool, pricePerHour: '2' }));
    const repaired = await plan(snapshot, { ...BRIEFLY, repair: true, openable });
    expect([repaired.opened ?? [], repaired.unmet ?? []]).toEqual([[], []]);
    expect(outageRoomOf({ snapshot, options: repaired.options }).missing).toBeUndefined();
    expect(outageRoomOf({ snapshot, options: { reserve: { zoneLoss: true } } }).missing).toBeDefined();
  });

  test('gives way to a drain that leaves one zone', async () => {
    const { snapshot } = toSnapshot(list(nodes('a1 a2 b1'), app('web', 'a1 a2 b1', '500m')));
    const made = await plan(snapshot, { ...BRIEFLY, drain: { nodes: ['b1'] } });
    expect([made.unmet, made.options.reserve]).toEqual([[], { rollouts: true, nodeLoss: true }]);
  });

  test("stays beside the agent's room for peaks", async () => {
    const given = clusterOf('750m');
    const snapshot = { ...given, workloads: given.workloads.map((each) => ({ ...each, maxReplicas: 20 })) };
    const request = withPeakReserve({ snapshot, options: BRIEFLY }, { 'shop/web': [[10, 0]] });
    expect((await plan(request.snapshot, request.options)).options.reserve).toMatchObject({
      zoneLoss: true,
      scaleUp: 12,
    });
    expect(outageRoomOf(request).placesWithoutRoom).toEqual({});
  });

  test('lets a plan hold when a node without a zone joins', async () => {
    const made = await plan(clusterOf('750m'), BRIEFLY);
    expect(stillHolds(clusterOf('750m', node('x')), made)).toMatchObject({ valid: true });
  });

  test('does not bind a plan of release 0.18', async () => {
    const snapshot = clusterOf('750m');
    const stored = { ...(await plan(snapshot, WITHOUT)), solverVersion: '0.18.0+bf46ed0ee673' };
    expect(check(snapshot, stored, BRIEFLY).violations).toEqual([]);
    expect(check(snapshot, { ...stored, solverVersion: '0.19.0' }, BRIEFLY).valid).toBe(false);
  });

  test('is named by the headline, and priced by a step whose options deliver it', async () => {
    const snapshot = clusterOf('1250m');
    const { headline, steps, next } = await report(snapshot, BRIEFLY);
    expect(headline).toMatch(
      /^Nothing to save as it is: the room for a zone's loss keeps the nodes whose pods fit/,
    );
    const step = steps.find(({ id }) => id === 'zone-room');
    expect(step).toMatchObject({ status: 'saves', standsAlone: true, flags: ['--reserve', 'no-zone-loss'] });
    const freed = await report(snapshot, { ...BRIEFLY, ...step.options, steps: ['none'] });
    expect(freed.monthlySaving).toBe(step.monthlySaving);
    expect(next.command).not.toContain('no-zone-loss');
  });

  test('keeps every node where it is short, and the report says so', async () => {
    const made = await report(clusterOf('1500m'), { ...BRIEFLY, steps: ['none'] });
    expect(made.nodesToRemove).toEqual([]);
    expect(made.facts.join(' ')).toContain("the room for a zone's loss keeps 2 more");
  });

  test('is the reason of the nodes that stay because it gave way, unlike a stated keep', async () => {
    const reasonOf = async (cpu, options) =>
      (await report(clusterOf(cpu), { ...BRIEFLY, steps: ['none'], ...options })).nodes.at(-1)?.reason;
    expect(await reasonOf('1250m', { drain: { nodes: ['a1'] } })).toMatch(/^the room for an outage gave way/);
    expect(await reasonOf('750m', { keep: { nodes: ['c3'] } })).toBe('the option keep lists it');
  });

  test('leaves the workloads that no room helps to the wide view', async () => {
    const snapshot = clusterOf('500m', app('edge', 'a1 a2', '100m', { nodeSelector: { [ZONE]: 'a' } }));
    const shown = async (options) => {
      const made = await report(snapshot, { ...BRIEFLY, steps: ['none'], ...options });
      return [made.risks, screenRisks(made)].map((risks) => risks.some(({ code }) => code === 'stays-short'));
    };
    expect(await shown({})).toEqual([true, false]);
    expect(await shown({ reserve: { zoneLoss: true } })).toEqual([true, true]);
  });
});

test('growth rents the default room for a lost node, but not for a zone', async () => {
  const snapshot = clusterOf('1');
  const openable = offers(3).map((pool) => ({ ...pool, allocatable: { cpu: 4, pods: 110 } }));
  const grown = await report(snapshot, { ...BRIEFLY, openable }, { growth: 2 });
  expect(grown.plan.options.reserve).toEqual({ rollouts: true, nodeLoss: true, rent: true });
  expect([grown.plan.opened?.length, grown.resilience.nodeLoss.after]).toEqual([1, 0]);
  expect(grown.facts[0]).not.toContain('% of the least');
  const bare = await report(snapshot, { ...BRIEFLY, openable, reserve: 'none' }, { growth: 2 });
  expect(bare.plan.opened ?? []).toEqual([]);
});
