import { describe, expect, test } from 'vitest';
import { check, plan, report } from '../../../../client/library.ts';
import { startFrom } from '../../../../src/model/options/from.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import { emptiedSparesText } from '../../../../src/planning/report/emptied-spares.ts';
import { proofText } from '../../../../src/planning/report/proof-text.ts';
import {
  drawSettled,
  fleetAfter,
  floorOf,
  rolled,
  snapshotOf,
  twinsOf,
  worstOutage,
} from '../../../generate/settled-fleet.ts';

const reserve = { rollouts: true, nodeLoss: true, zoneLoss: true };
const share = ({ pending, lost }) => pending / lost;

test.each([
  ['one size', { nodes: 60, load: 0.4 }],
  ['two zones', { nodes: 40, load: 0.28, zones: 2 }],
  ['mixed sizes', { nodes: 45, load: 0.4, types: ['small', 'medium', 'huge'] }],
  ['mixed shapes', { nodes: 45, load: 0.4, types: ['medium', 'compute'] }],
])('with %s, no pod moves for the margin, and the room outlasts rollouts', async (_, shape) => {
  const fleet = drawSettled(11, { ...shape });
  const made = await plan(snapshotOf(fleet), { reserve });
  expect(Number(made.bill.savedPercent)).toBeGreaterThan(20);
  const sources = new Set(made.slots.flatMap(({ moves }) => moves.map(({ from }) => from)));
  expect([sources, made.reserve?.nodes]).toEqual([new Set(nodesToRemove(made)), []]);
  expect(made.objective.moves).toBeLessThan(1.05 * floorOf(fleet, made));
  const settled = rolled(fleetAfter(fleet, made), 1);
  expect(share(worstOutage(settled))).toBeLessThan(0.025);
  expect((await plan(snapshotOf(settled), { reserve })).objective.moves).toBe(0);
});

describe('a fleet that has just the margin', async () => {
  const fleet = drawSettled(14, { nodes: 24, load: 0.4 });
  const made = await plan(snapshotOf(fleet), { reserve });
  const tight = rolled(fleetAfter(fleet, made), 1);

  test('states both gaps, and its screen shows the closer one', async () => {
    const [{ gap, withinMargin }] = made.objective.levels;
    expect([made.status, Number(gap) > 0.03, withinMargin?.gap]).toEqual(['feasible', true, '0']);
    expect(proofText(made)).toMatch(/proved the best plan .* within the margin for an outage$/);
    const { headline } = await report(snapshotOf(tight), { reserve, steps: ['none'] });
    expect(headline).not.toMatch(/may save/);
  });

  test('fails the check with a gap that is not its bound’s', async () => {
    const [level] = made.objective.levels;
    const levels = [{ ...level, withinMargin: { bound: level.bound, gap: '0' } }];
    const { violations } = await check(snapshotOf(fleet), {
      ...made,
      objective: { ...made.objective, levels },
    });
    expect(violations.map(({ subject }) => subject)).toEqual(['/objective/levels/0/withinMargin/gap']);
  });

  test('is drained all the same, and then loses no other node', async () => {
    const nodes = [tight.hosts[0].name];
    const drained = await plan(snapshotOf(tight), { reserve, drain: { nodes } });
    expect([drained.unmet, nodesToRemove(drained)]).toEqual([[], nodes]);
  });

  test('keeps the margin while new nodes replace half of it', async () => {
    const nodes = tight.hosts.flatMap(({ name }, at) => (at % 2 === 0 ? name : []));
    const drained = await plan(snapshotOf(tight), { reserve, drain: { nodes }, openable: twinsOf(tight, 1) });
    expect(drained.unmet).toEqual([]);
    expect(fleetAfter(tight, drained).hosts).toHaveLength(tight.hosts.length);
  });
});

describe('an earlier plan whose margin new pods have taken', async () => {
  const fleet = drawSettled(17, { nodes: 24, load: 0.4 });
  const from = startFrom(await plan(snapshotOf(fleet), { reserve }));
  const on = fleet.hosts.slice(0, 4).map(({ name }) => name);
  const grown = { ...fleet, apps: [...fleet.apps, { name: 'new', need: [500, 500], on }] };

  test('empties no node that must stay', async () => {
    const made = await plan(snapshotOf(grown), { reserve, from });
    expect([nodesToRemove(made).length, made.reserve?.nodes]).toEqual([4, []]);
    expect(made.objective.moves).toBe(floorOf(grown, made));
  });

  test('empties no node that the margin of waiting pods keeps', async () => {
    const { workloads, nodes } = snapshotOf(fleet);
    const waiting = { name: 'new', requests: { cpu: '500m', memory: '500Mi' }, replicas: [], pending: 4 };
    const made = await plan({ nodes, workloads: [...workloads, waiting] }, { reserve, keepRoom: true, from });
    expect([nodesToRemove(made).length, made.reserve?.nodes]).toEqual([4, []]);
    expect(made.objective.moves).toBe(floorOf(fleet, made));
  });

  test('keeps further nodes where only its repair is asked for', async () => {
    const made = await plan(snapshotOf(grown), { reserve, from: { ...from, gapPpm: 1_000_000 } });
    expect(nodesToRemove(made)).toHaveLength(4);
  });
});

test('a repair that rents room rents the margin too', async () => {
  const fleet = drawSettled(12, { nodes: 45, load: 0.75 });
  const made = await plan(snapshotOf(fleet), { reserve, repair: true, openable: twinsOf(fleet, 1) });
  expect(made.unmet).toEqual([]);
  expect(share(worstOutage(rolled(fleetAfter(fleet, made), 1)))).toBeLessThan(0.025);
});

test('keeps no GPU node that the pods with GPUs may not use', async () => {
  const host = (name, location, pricePerHour, model) => ({
    ...{ name, location, pricePerHour, labels: { model } },
    allocatable: { cpu: 16, 'nvidia.com/gpu': 4 },
  });
  const snapshot = {
    nodes: [host('a1', 'a', 1, 'old'), host('b1', 'b', 1, 'old'), host('b2', 'b', 9, 'new')],
    workloads: [
      {
        name: 'model',
        requests: { cpu: 1, 'nvidia.com/gpu': 4 },
        nodeSelector: { model: 'old' },
        replicas: { a1: 1, b1: 1 },
      },
      { name: 'web', requests: { cpu: 1 }, replicas: { a1: 1, b2: 1 } },
    ],
  };
  expect(nodesToRemove(await plan(snapshot, { reserve }))).toEqual(['b2']);
});

test('the screen counts the emptied nodes that stay billed', () => {
  const slots = [{ moves: [{ from: 'a' }, { from: 'b' }] }];
  const text = (...names) =>
    emptiedSparesText({ slots, reserve: { nodes: names.map((node) => ({ node })) } });
  expect(text('a', 'idle')).toBe(
    'The plan also empties 1 node that must stay for the reserve, and is still billed',
  );
  expect(text('idle')).toBe('');
});
