import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { plan } from '../../../client/library.ts';
import { stillHolds } from '../../../src/later-checks/later-check.ts';
import { canonicalSnapshot } from '../../../src/model/canonical.ts';
import { allowsMoves, withCompliance } from '../../../src/model/compliance.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';
import { obstaclesOf } from '../../../src/planning/drain/obstacles.ts';
import { largerSnapshot } from '../../generate/larger-snapshot.ts';
import { PERSONAL, personalData } from '../../generate/personal-data.ts';
import { harness } from '../client/commands/harness.ts';
import { planOf } from '../solver/planned.ts';

test('a filtered workload never moves, and one with locations moves only there', async () => {
  const seen = { free: 0, restricted: 0, stopped: 0 };
  for (let seed = 0; seed < 60; seed++) {
    const drawn = largerSnapshot(seed);
    const snapshot = {
      ...drawn,
      workloads: drawn.workloads.map((workload, i) => ({
        ...workload,
        labels: { ...workload.labels, data: ['personal', 'secret', 'public'][i % 3] ?? '' },
      })),
    };
    const locationOf = new Map(snapshot.nodes.map(({ name, location }) => [name, location ?? name]));
    const allowed = [...new Set(locationOf.values())].slice(0, 1);
    const named = snapshot.workloads
      .filter((_, i) => i % 3 === 2)
      .slice(0, 1)
      .map(workloadKey);
    const rules = [
      { matchLabels: { data: 'personal' }, locations: allowed },
      { matchLabels: { data: 'secret' } },
      { workloads: named },
    ];
    const labelOf = new Map(snapshot.workloads.map((each) => [workloadKey(each), each.labels.data]));
    const movesOf = async (given: typeof drawn) =>
      (await planOf(given, { strategy: 'heuristic' })).slots.flatMap(({ moves }) => moves);
    const isStopped = ({ workload }: { workload: string }) =>
      labelOf.get(workload) === 'secret' || named.includes(workload);
    if (seen.stopped <= 10) seen.stopped += (await movesOf(snapshot)).filter(isStopped).length;
    for (const move of await movesOf(withCompliance(snapshot, rules))) {
      expect([seed, move, isStopped(move)]).toEqual([seed, move, false]);
      if (labelOf.get(move.workload) === 'personal') {
        seen.restricted += 1;
        expect([seed, move, allowed]).toEqual([seed, move, [locationOf.get(move.to)]]);
      } else seen.free += 1;
    }
  }
  // Without the rules they would have moved.
  expect(Math.min(seen.free, seen.restricted, seen.stopped)).toBeGreaterThan(10);
});

const movesOf = ({ slots }: Plan) =>
  slots.flatMap(({ moves }) => moves.map(({ from, to }) => `${from} ${to}`)).sort();
const holdsLater = (snapshot: Snapshot, made: Plan) =>
  expect(stillHolds(snapshot, made)).toMatchObject({ violations: [] });

test('a region covers its zones', async () => {
  const made = await plan(personalData([{ ...PERSONAL, locations: ['eu-central-1'] }]));
  expect([made.bill.whole.saved, made.status]).toEqual(['0.76', 'optimal']);
  expect(made.placement.flatMap(({ nodes }) => Object.keys(nodes))).not.toContain('us-1');
});

const { file, folder, plan: commandPlan } = harness();

test('a region covers its zones under pseudonyms too', async () => {
  vi.stubEnv('RESTOW_NAMES', join(folder, 'names.json'));
  onTestFinished(() => void vi.unstubAllEnvs());
  const compliance = [{ ...PERSONAL, locations: ['eu-central-1'] }];
  expect(await commandPlan(file(personalData(compliance)), '--anonymize')).toMatchObject({
    bill: { whole: { saved: '0.76' } },
    rules: { compliance },
  });
});

test.each([
  ['frankfurt', '0.7'],
  ['virginia', '0'],
])('a new node in %s saves %s under a rule for frankfurt', async (location, saved) => {
  const snapshot = {
    nodes: [{ name: 'big', location: 'frankfurt', pricePerHour: 0.8, allocatable: { cpu: 16 } }],
    workloads: [{ name: 'profiles', requests: { cpu: 1 }, replicas: { big: 1 } }],
  };
  const compliance = [{ workloads: ['profiles'], locations: ['frankfurt'] }];
  const openable = [{ name: 'small', location, count: 3, pricePerHour: 0.1, allocatable: { cpu: 2 } }];
  const made = await plan({ ...snapshot, compliance }, { openable });
  expect([made.bill.whole.saved, made.status]).toEqual([saved, 'optimal']);
  // The pools become real nodes, which must not get the labels of the encoding.
  expect(JSON.stringify(made)).not.toContain('compliance.restow.dev');
  holdsLater(snapshot, made);
});

test.each([
  [{ matchLabels: { data: 'Personal' } }, 'matchLabels'],
  [{ workloads: ['batch'], ...PERSONAL }, 'matchLabels'],
  [{ workloads: ['profile'] }, 'workloads/0'],
  [{ ...PERSONAL, locations: ['eu-centrl-1'] }, 'locations'],
])('the rule %j matches nothing, and is refused', async (rule, field) => {
  await expect(plan(personalData([rule]))).rejects.toMatchObject({
    errors: [{ pointer: `/snapshot/compliance/0/${field}` }],
  });
});

describe('a rule without locations', () => {
  const base = personalData();
  const snapshot: Snapshot = {
    nodes: [...base.nodes, { ...base.nodes[0], name: 'eu-3', pricePerHour: 0.9 }],
    workloads: [{ ...base.workloads[0], replicas: { 'eu-1': 1, 'eu-2': 1 } }, base.workloads[2]],
    compliance: [PERSONAL],
  };
  const { compliance: _, ...unruled } = snapshot;
  const ofProfiles = (made: Plan) => movesOf(made).filter((move) => !move.startsWith('us-1'));

  test('keeps every replica in a plan for a saving', async () => {
    expect(ofProfiles(await plan(snapshot, { keepSpread: false }))).toEqual([]);
  });

  test.each(['drain', 'evacuate'])(
    'lets a %s move only the drained replica, within its location',
    async (goal) => {
      // A deployment stores the snapshot as a plan for a saving reads it.
      const stored = canonicalSnapshot(withCompliance(snapshot));
      for (const each of [snapshot, stored]) {
        const made = await plan(each, { [goal]: { nodes: ['eu-1'] }, keepSpread: false });
        expect([ofProfiles(made), made.unmet ?? []]).toEqual([['eu-1 eu-3'], []]);
        for (const later of [each, unruled]) holdsLater(later, made);
        expect(
          allowsMoves(
            PERSONAL,
            snapshot,
            made.slots.flatMap(({ moves }) => moves),
            ['eu-1'],
          ),
        ).toBe(true);
      }
    },
  );

  test('lets no drain move a replica to another location', async () => {
    const made = await plan(snapshot, { drain: { nodes: ['eu-1', 'eu-2'] }, keepSpread: false });
    expect(ofProfiles(made)).toEqual(['eu-1 eu-3']);
    expect(obstaclesOf({ request: { snapshot, options: {} }, plan: made })).toMatchObject([
      { cause: 'compliance', subjects: ['default/profiles-1'] },
    ]);
  });

  test("frees no replica that the snapshot's author has pinned", async () => {
    const workloads = [{ ...snapshot.workloads[0], movable: false }];
    const stored = canonicalSnapshot(withCompliance({ ...snapshot, workloads }));
    expect(movesOf(await plan(stored, { drain: { nodes: ['eu-1'] } }))).toEqual([]);
  });
});
