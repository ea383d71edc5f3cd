import { describe, expect, test } from 'vitest';
import { check, plan, report } from '../../../../client/library.ts';
import { stillHolds } from '../../../../src/later-checks/later-check.ts';
import { reserveViolations } from '../../../../src/later-checks/rest-of-run.ts';
import { scopeOf } from '../../../../src/later-checks/run-scope.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import { inherited } from '../../../../src/model/options/inherit.ts';
import { type Options, resolveOptions } from '../../../../src/model/options.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { withinLimits } from '../../../../src/model/request/agent-limits.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { upgradePlan } from '../../../../src/model/upgrade/plan.ts';
import { cluster, offers, withWorkload, ZONES } from '../../../generate/even-places.ts';

const reserve = { zoneLoss: true };
const drainOf = (...nodes: string[]) => ({ drain: { nodes } });
/** 16 pods on six nodes: any zone can be lost, but not after a drain. */
const tight: Snapshot = {
  ...cluster(2, 0),
  workloads: [
    { name: 'web', requests: { cpu: '1' }, replicas: { a1: 3, a2: 3, b1: 3, b2: 2, c1: 3, c2: 2 } },
  ],
};
const twoClouds = cluster(2, 2, ['eu-central-1a', 'europe-west3-a']);

function causesOf({ warnings }: Plan): string[] {
  return warnings
    .flatMap(({ cause = '' }) => (/outage|fatal-(?!node)|rejected/.test(cause) ? cause : []))
    .sort();
}

function violationsInRun(snapshot: Snapshot, made: Plan): string[] {
  const approval = scopeOf(made, snapshot);
  const { open = [] } = approval;
  const context = {
    snapshot: { ...snapshot, nodes: [...snapshot.nodes, ...open] },
    added: open.flatMap(({ name }) => (approval.reserve?.spare.includes(name) ? [] : name)),
    witnesses: made.reserve?.witnesses,
    options: {},
    approval,
  };
  return reserveViolations(context, made.slots).map(({ subject }) => subject);
}

describe('a drain under a reserve for outages', () => {
  test.each(['a2', 'b2'])('of %s goes ahead without the room, and says so', async (node) => {
    const made = await plan(tight, { reserve, ...drainOf(node) });
    expect([made.unmet, nodesToRemove(made), made.options.reserve]).toEqual([[], [node], undefined]);
    expect(causesOf(made)).toEqual(['fatal-zone-loss', 'outage-gave-way']);
    expect(stillHolds(tight, made)).toMatchObject({ valid: true });
  });

  test.each(['drain', 'evacuate'])('rents the room where that is allowed: %s', async (goal) => {
    const made = await plan(tight, { reserve, [goal]: { nodes: ['b2'] }, openable: offers(3) });
    expect([made.unmet, causesOf(made), made.options.reserve?.zoneLoss]).toEqual([[], [], true]);
    expect(made.opened).toHaveLength(1);
    expect(violationsInRun(tight, made)).toEqual([]);
  });

  test('rents no room for an outage that lacks it today', async () => {
    const snapshot = {
      ...cluster(3, 0, ZONES.slice(0, 2)),
      workloads: [
        { name: 'web', requests: { cpu: '1' }, replicas: { a1: 1, a2: 1, b1: 1, b2: 1 } },
        { name: 'api', requests: { cpu: '1' }, replicas: { a1: 1, a3: 1, b2: 1, b3: 1 } },
        { name: 'search', requests: { cpu: '2' }, replicas: { a2: 1, b1: 1 } },
        { name: 'ledger', requests: { cpu: '1' }, replicas: { a3: 1 } },
      ],
    };
    const openable = offers(3).slice(0, 2);
    const made = await plan(snapshot, { reserve, ...drainOf('a3'), openable, workLimit: 300_000 });
    expect([made.unmet, made.opened?.length, made.options.reserve?.zoneLoss]).toEqual([[], 1, true]);
    expect(causesOf(made)).toEqual(['short-outage']);
    expect(violationsInRun(snapshot, made)).toEqual([]);
  });

  test('has the lost level among the risks of its report, once', async () => {
    const { risks, warnings } = await report(tight, { reserve, ...drainOf('b2') });
    for (const list of [risks, warnings])
      expect(list.filter(({ code }) => code === 'outage-gave-way')).toHaveLength(1);
  });

  test('keeps the room if it can, and then still saves', async () => {
    const made = await plan(cluster(4, 1), { reserve, ...drainOf('b2') });
    expect([made.cost.after, causesOf(made), made.options.reserve]).toEqual(['5', [], reserve]);
  });

  test('of an empty spare no longer echoes the level', async () => {
    const snapshot = {
      ...tight,
      workloads: [{ ...tight.workloads[0], replicas: { a1: 4, a2: 4, b1: 4, c1: 4 } }],
    };
    const made = await plan(snapshot, { reserve, ...drainOf('c2') });
    expect([made.options.reserve, causesOf(made)]).toEqual([
      undefined,
      ['fatal-zone-loss', 'outage-gave-way'],
    ]);
  });

  test('drops only the level that it cannot keep', async () => {
    const snapshot = cluster(3, 1, ['eu-west-1a', 'eu-west-1b', 'us-east-1a']);
    const made = await plan(snapshot, {
      reserve: { ...reserve, regionLoss: true },
      ...drainOf('c1'),
      workLimit: 20_000,
    });
    expect([made.options.reserve, nodesToRemove(made)]).toEqual([reserve, ['c1']]);
  });

  test('is still blocked by the other stated parts', async () => {
    const made = await plan(cluster(1, 2), { reserve: { ...reserve, nodeLoss: true }, ...drainOf('a1') });
    expect(made.unmet?.map(({ subject }) => subject)).toEqual(['a1']);
  });

  test('is not blocked in a run once new pods have taken the room', async () => {
    const snapshot = cluster(2, 1);
    const options = { reserve: { ...reserve, rollouts: true }, evacuate: { nodes: ['b2'] } };
    const made = await plan(snapshot, options);
    expect(made.options.reserve).toMatchObject(reserve);
    const later = withWorkload(snapshot, {
      name: 'new',
      requests: { cpu: '2' },
      replicas: { a1: 1, a2: 1, c1: 1, c2: 1 },
    });
    expect(violationsInRun(later, made)).toEqual([]);
  });
});

describe('the checker', () => {
  const options = { reserve, ...drainOf('b2') };

  test("counts the nodes to drain as today's room", async () => {
    const { slots } = await plan(tight, options);
    const { violations } = checkPlan(tight, resolveOptions(tight, options), { slots });
    expect(violations.map(({ subject }) => subject)).toEqual([
      `zone-loss ${ZONES[0]}`,
      `zone-loss ${ZONES[2]}`,
    ]);
  });

  test('judges a stored plan of 0.17 as that release did', async () => {
    const made = await plan(tight, options);
    const echoing = { ...made, options: { ...made.options, reserve } };
    expect(stillHolds(tight, upgradePlan({ ...echoing, solverVersion: '0.18.0+0' }))).toMatchObject({
      valid: false,
    });
    const stored = upgradePlan({ ...echoing, solverVersion: '0.17.0+4ac94ce4b559' });
    expect(stillHolds(tight, stored)).toMatchObject({ valid: true });
  });
});

describe('a plan of 0.17, checked against its request', () => {
  const solverVersion = '0.17.0+4ac94ce4b559';
  const rulesBroken = async (...given: Parameters<typeof check>) =>
    (await check(...given)).violations.map(({ rule }) => rule);

  test('keeps the new nodes that its release chose', async () => {
    const snapshot = cluster(1, 3);
    const options = { reserve, repair: true, openable: offers(5) };
    const newNodes = options.openable.map(({ name }) => `${name}-new-1`);
    const made = await plan(snapshot, { ...options, reserve: { ...reserve, newNodes } });
    expect(await rulesBroken(snapshot, { ...made, solverVersion }, options)).toEqual([]);
    expect(await rulesBroken(snapshot, made, options)).toContain('claims');
  });

  test('keeps the level that a drain would give up today', async () => {
    const options = { reserve, ...drainOf('b2') };
    const made = await plan(tight, options);
    const stored = { ...made, solverVersion, options: { ...made.options, reserve } };
    expect(await rulesBroken(tight, stored, options)).toEqual([]);
    expect(await rulesBroken(tight, stored, { ...options, maxMoves: 1 })).toContain('max-moves');
  });
});

test('a run counts the new nodes of a repair that replaces nodes', async () => {
  const snapshot = cluster(2, 4);
  const openable = offers(5).map((pool) => ({ ...pool, pricePerHour: '0.5' }));
  const made = await plan(snapshot, { reserve, repair: true, openable });
  expect(nodesToRemove(made)).not.toEqual([]);
  expect(violationsInRun(snapshot, made)).toEqual([]);
});

describe('standing options', () => {
  const standing: Options = { reserve: { cloudLoss: true } };
  const aws = { selector: { cloud: 'aws' } };
  const planWith = (asked: Options) => plan(twoClouds, { ...inherited(standing, asked).kept, ...asked });

  test('give an evacuation no outage, but their other parts', async () => {
    expect(inherited(standing, { evacuate: aws })).toMatchObject({
      kept: {},
      leftOut: ['reserve.cloudLoss'],
    });
    const both = { reserve: { cloudLoss: true, rollouts: true } };
    expect(inherited(both, { evacuate: aws }).kept).toEqual({ reserve: { rollouts: true } });
    expect((await planWith({ evacuate: aws })).placement[0].nodes).toEqual({ b1: 4, b2: 4 });
  });

  test('give a drain no level of which it leaves one place', async () => {
    const made = await planWith({ drain: { nodes: [], ...aws } });
    expect([made.unmet, made.options.reserve]).toEqual([[], undefined]);
    await expect(planWith({ ...standing, drain: { nodes: [], ...aws } })).rejects.toThrow(
      /the drain leaves only/,
    );
  });

  test.each(['drain', 'evacuate'])("of an agent's policy block no %s", async (goal) => {
    const options = withinLimits(
      { snapshot: twoClouds, options: { [goal]: { nodes: [], ...aws } } },
      { options: standing },
    );
    expect((await plan(twoClouds, options)).unmet).toEqual([]);
  });
});

test.each(['drain', 'evacuate'])('no report finds room after one cloud is left: %s', async (goal) => {
  const { resilience, risks } = await report(twoClouds, { [goal]: { nodes: ['b1', 'b2'] } });
  expect(resilience.outages?.map(({ before, after }) => [before, after])).toEqual([
    [[], ['eu-central-1a']],
    [[], ['eu-central-1']],
    [[], ['aws']],
  ]);
  expect(risks.map(({ message }) => message).join()).toMatch(/default\/web end in one cloud/);
});
