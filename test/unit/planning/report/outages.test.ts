import { describe, expect, test } from 'vitest';
import { plan, report } from '../../../../client/library.ts';
import { stillHolds } from '../../../../src/later-checks/later-check.ts';
import { newSparesOf, scopeOf } from '../../../../src/later-checks/run-scope.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import { type Options, resolveOptions } from '../../../../src/model/options.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import { withDefaults } from '../../../../src/model/request/defaults.ts';
import { ZONE } from '../../../../src/model/scheduling/pod-selection.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { cluster, nodeIn, offers, withWorkload, ZONES } from '../../../generate/even-places.ts';

const zoneLoss = { reserve: { zoneLoss: true } };

function causesOf({ warnings }: Plan): string[] {
  return warnings.flatMap(({ cause = '' }) => (/outage|fatal-(?!node)|rejected/.test(cause) ? cause : []));
}

/** The CPUs that remain after the worst outage. A node's name begins with its place's letter. */
function leastRoom({ nodes }: Snapshot, made: Plan): number {
  const removed = new Set(nodesToRemove(made));
  const staying = [...nodes.map(({ name }) => name), ...(made.opened ?? []).map(({ node }) => node)].filter(
    (name) => !removed.has(name),
  );
  return 4 * Math.min(...[...'abc'].map((place) => staying.filter((name) => name[0] !== place).length));
}

function refusal(snapshot: Snapshot, options: Options): string {
  const read = readPlanRequest({ snapshot, options });
  return 'errors' in read ? read.errors.map(({ pointer, message }) => `${pointer}: ${message}`).join() : '';
}

describe('a plan without the option', () => {
  test('names the outage that it makes fatal, and its report prices the room', async () => {
    const { plan: made, risks, resilience } = await report(cluster(4, 1));
    expect(leastRoom(cluster(4, 1), made)).toBeLessThan(12);
    expect(causesOf(made)).toEqual(['fatal-zone-loss']);
    expect(made.options.reserve).toBeUndefined();
    expect(risks[0].code).toBe('fatal-zone-loss');
    // Five nodes instead of three.
    expect(resilience.outages).toMatchObject([{ level: 'zone', before: [], monthlyCost: '1460' }]);
  });

  test('is silent if the room is missing today, or an autoscaler adds nodes elsewhere', async () => {
    expect(causesOf(await plan(cluster(4, 3)))).toEqual([]);
    const growing = (...autoscaled: string[]): Snapshot => ({
      ...cluster(4, 1),
      alternatives: { offers: [], autoscaled },
    });
    expect(causesOf(await plan(growing('a1', 'b1')))).toEqual([]);
    const pinned = withWorkload(growing('a1'), {
      name: 'db',
      requests: { cpu: '0' },
      replicas: { a1: 1 },
      movable: false,
    });
    expect(causesOf(await plan(pinned))).toEqual(['fatal-zone-loss']);
  });

  test('names the region if every zone can still be lost', async () => {
    const snapshot = cluster(4, 1, ['eu-west-1a', 'eu-west-1b', 'us-east-1a']);
    expect(causesOf(await plan(snapshot, zoneLoss))).toEqual(['fatal-region-loss']);
  });
});

describe('a reserve for outages', () => {
  test.each([
    ['zoneLoss', ZONES],
    ['regionLoss', ['eu-west-1a', 'us-east-1a', 'us-west-2a']],
    ['cloudLoss', ['aws-ireland', 'azure-dublin', 'gcp-london']],
  ])('%s keeps the fewest nodes that have the room', async (part, places) => {
    const snapshot = cluster(4, 1, places);
    const made = await plan(snapshot, { reserve: { [part]: true } });
    expect([made.cost.after, leastRoom(snapshot, made), causesOf(made)]).toEqual(['5', 12, []]);
  });

  test('keeps spares evenly over the zones of a larger cluster', async () => {
    const snapshot = cluster(40, 1);
    const made = await plan(snapshot, { ...zoneLoss, workLimit: 300_000 });
    expect(leastRoom(snapshot, made)).toBeGreaterThanOrEqual(120);
    // Fifteen nodes in each zone would do.
    expect(Number(made.cost.after)).toBeLessThanOrEqual(47);
  });

  test("keeps the default's other parts, unless it names one of them", () => {
    const snapshot = { ...cluster(2, 1), defaults: { reserve: { rollouts: true, nodeLoss: true } } };
    expect(withDefaults(snapshot, zoneLoss).reserve).toEqual({
      rollouts: true,
      nodeLoss: true,
      zoneLoss: true,
    });
    const stated = { zoneLoss: true, nodeLoss: false };
    expect(withDefaults(snapshot, { reserve: stated }).reserve).toEqual(stated);
  });

  test('makes the checker reject a plan that gives the room away', async () => {
    const snapshot = cluster(4, 1);
    const { slots } = await plan(snapshot);
    const { violations } = checkPlan(snapshot, resolveOptions(snapshot, zoneLoss), { slots });
    expect(violations.map(({ subject }) => subject)).toContain('zone-loss eu-west-1a');
  });

  test('gives room to pods under a required spread, whose lost zone is no domain', async () => {
    const snapshot = cluster(4, 1);
    const labels = { app: 'web' };
    const spread = {
      maxSkew: 1,
      topologyKey: ZONE,
      whenUnsatisfiable: 'DoNotSchedule' as const,
      labelSelector: { matchLabels: labels },
    };
    snapshot.workloads = [{ ...snapshot.workloads[0], labels, topologySpreadConstraints: [spread] }];
    const made = await plan(snapshot, { ...zoneLoss, workLimit: 40_000 });
    expect(leastRoom(snapshot, made)).toBeGreaterThanOrEqual(12);
    expect(nodesToRemove(made)).not.toEqual([]);
  });

  test('removes no node outside a place whose loss lacks room today', async () => {
    const snapshot = cluster(4, 3);
    const made = await plan(snapshot, zoneLoss);
    expect([nodesToRemove(made), causesOf(made)]).toEqual([[], ['short-outage']]);
    const { violations } = checkPlan(snapshot, resolveOptions(snapshot, zoneLoss), {
      slots: (await plan(snapshot)).slots,
    });
    expect(violations[0].message).toMatch(/after the plan, losing the zone .* would leave 8 pods Pending/);
  });

  test('fails a later check once new pods have taken the room', async () => {
    const snapshot = cluster(4, 1);
    const made = await plan(snapshot, zoneLoss);
    expect(stillHolds(snapshot, made)).toMatchObject({ valid: true });
    const [staying] = Object.keys(made.placement[0].nodes);
    const later = withWorkload(snapshot, { name: 'new', requests: { cpu: '1' }, replicas: { [staying]: 1 } });
    const { violations } = stillHolds(later, made) as { violations: { subject: string }[] };
    expect(violations.some(({ subject }) => subject.startsWith('zone-loss'))).toBe(true);
  });

  test('is refused with one place, an unknown place, or a drain that leaves one', () => {
    expect(refusal(cluster(1, 1), { reserve: { cloudLoss: true } })).toBe(
      '/options/reserve/cloudLoss: reserve.cloudLoss: cloud-loss needs nodes in at least two clouds. Found: aws',
    );
    const { nodes, workloads } = cluster(1, 1);
    const unplaced = { nodes: [...nodes, { name: 'x', allocatable: { cpu: '4' } }], workloads };
    expect(refusal(unplaced, zoneLoss)).toContain(
      'none is known for x. Found: eu-west-1a, eu-west-1b, eu-west-1c',
    );
    expect(refusal(cluster(1, 1), { ...zoneLoss, drain: { nodes: ['a1', 'b1'] } })).toContain(
      'the drain leaves only eu-west-1c',
    );
    expect(refusal(cluster(1, 1), { ...zoneLoss, drain: { nodes: ['a1'] } })).toBe('');
  });
});

describe('a repair', () => {
  test('rents the missing room as empty spares', async () => {
    const snapshot = cluster(2, 4);
    const {
      plan: made,
      monthlyBill,
      resilience,
      next,
      headline,
    } = await report(snapshot, { ...zoneLoss, repair: true, openable: offers(5) });
    expect([made.cost.before, made.cost.after, leastRoom(snapshot, made), made.unmet]).toEqual([
      '6',
      '9',
      24,
      [],
    ]);
    expect(made.reserve?.nodes).toEqual(made.opened);
    expect(causesOf(made)).toEqual([]);
    expect(made.warnings.map(({ cause }) => cause)).toContain('empty-spares');
    expect(monthlyBill).toEqual({ before: '4380', after: '6570' });
    expect(resilience.outages).toMatchObject([{ before: ZONES, after: [] }]);
    expect(headline).toMatch(/more for room to survive an outage: 6 → 9 nodes/);
    expect(next.action).toBe('save-plan');
    expect(stillHolds(snapshot, made)).toMatchObject({ valid: true });
    expect(newSparesOf(scopeOf(made, snapshot))).toEqual(['a-new-1', 'b-new-1', 'c-new-1']);
  });

  test('rents nodes in a second zone for a cluster that has one', async () => {
    const snapshot = cluster(2, 4, ZONES.slice(0, 1));
    const made = await plan(snapshot, { ...zoneLoss, repair: true, openable: offers(5).slice(0, 2) });
    expect([made.cost.after, leastRoom(snapshot, made)]).toEqual(['4', 8]);
  });

  test('lists the outages that stay short', async () => {
    const made = await plan(cluster(4, 4), { ...zoneLoss, repair: true, openable: offers(1) });
    expect(made.unmet?.map(({ subject }) => subject)).toEqual(ZONES.map((zone) => `zone-loss ${zone}`));
    expect([made.opened, causesOf(made)]).toEqual([[], ['short-outage']]);
  });
});

test('a report names the workloads that go down, and counts the limits that break', async () => {
  const snapshot: Snapshot = {
    nodes: [nodeIn(ZONES[0], 'a1'), nodeIn(ZONES[1], 'b1')],
    workloads: [
      { name: 'db', requests: { cpu: '1' }, replicas: { a1: 1 }, nodeSelector: { [ZONE]: ZONES[0] } },
      { name: 'web', requests: { cpu: '1' }, replicas: { a1: 1 } },
      { name: 'api', requests: { cpu: '1' }, replicas: { a1: 1 } },
    ],
    calls: [{ from: 'web', to: 'api', maxLatencyMicroseconds: 500 }],
    latency: { pairs: [{ from: ZONES[0], to: ZONES[1], microseconds: 1000 }] },
  };
  const outagesOf = async (given: Snapshot) => (await report(given, zoneLoss)).resilience.outages;
  expect(await outagesOf(snapshot)).toMatchObject([
    { before: [], after: [], down: ['default/db'], brokenLimits: 0 },
  ]);
  // The two pods now restart in different zones.
  const small = ['b1', 'c1'].map((name, i) => ({ ...nodeIn(ZONES[i + 1], name), allocatable: { cpu: '1' } }));
  const pairs = [
    [0, 1],
    [0, 2],
    [1, 2],
  ].map(([a, b]) => ({ from: ZONES[a], to: ZONES[b], microseconds: 1000 }));
  expect(
    await outagesOf({ ...snapshot, nodes: [snapshot.nodes[0], ...small], latency: { pairs } }),
  ).toMatchObject([{ after: [], brokenLimits: 1 }]);
});
