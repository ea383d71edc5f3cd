import { describe, expect, test } from 'vitest';
import { embedded } from '../../../../client/planner/embedded.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { forPage } from '../../../../src/planning/report/reader.ts';
import { reportOn } from '../../../../src/planning/report/report.ts';
import { appOn, zonedNodes } from '../../../generate/zone-outage.ts';
import { budget, deployment, list, node, statefulSet } from '../../kubernetes/objects.ts';
import { planCommand } from '../plan-command.ts';

const nodes = (names: string, pool = 'blue') =>
  [...names].map((name) =>
    node(name, {}, { labels: { pool }, annotations: { 'restow.dev/price-per-hour': '1' } }),
  );
const database = [
  ...statefulSet('db', [...'abc']),
  budget('db', { selector: { matchLabels: { app: 'db' } }, minAvailable: 2 }),
];
const SIX = list(nodes('abcdef'), deployment('web', [...'abcdef']));
const TIGHT = list(nodes('abc'), deployment('web', [...'aabbbccc']));
const THREE = list(nodes('abc'), database);

const screen = (dump: object, flags: string) =>
  planCommand(['dump.json', '--steps', 'none', ...flags.split(' ')], () => JSON.stringify(dump));
const planOf = async (dump: object, flags: string): Promise<Plan> =>
  JSON.parse((await screen(dump, `${flags} -o json`)).stdout);

describe('--drain', () => {
  test('repacks within the default reserve, and says how to drain nothing else', async () => {
    expect(nodesToRemove(await planOf(SIX, '--drain a'))).toEqual([
      'a',
      expect.any(String),
      expect.any(String),
    ]);
    expect(nodesToRemove(await planOf(SIX, '--drain a --reserve none'))).toHaveLength(4);
    expect((await screen(SIX, '--drain a')).stdout).toContain('use --evacuate');
  });

  test('gives up the reserve for the named nodes only', async () => {
    expect(nodesToRemove(await planOf(SIX, '--drain a,b,c,d --work-limit 20000'))).toEqual([...'abcd']);
    expect(nodesToRemove(await planOf(TIGHT, '--drain a --work-limit 20000'))).toEqual(['a']);
    expect((await planOf(SIX, '--drain a,b,c,d --reserve node-loss --work-limit 20000')).unmet).toHaveLength(
      2,
    );
  });

  test('gathers a majority only if it must, and warns', async () => {
    const codes = async (dump: object) => {
      const { warnings, unmet } = await planOf(dump, '--drain a --restarts replicated');
      expect(unmet).toEqual([]);
      return warnings.map(({ code }) => code);
    };
    expect(await codes(THREE)).toContain('gathered-majority');
    expect(await codes(list(nodes('abcd'), database))).not.toContain('gathered-majority');
  });

  test('says in its first line that it cannot finish, whatever it saves', async () => {
    const { stdout } = await screen(list(nodes('abcdef'), database), '--drain a');
    expect(stdout).toMatch(/^Cannot drain a: 1 pod would stay\n/);
  });
});

describe('--evacuate', () => {
  test('moves only the pods of its nodes, and removes none', async () => {
    const plan = await planOf(SIX, '--evacuate a');
    expect([plan.objective.moves, nodesToRemove(plan)]).toEqual([1, []]);
    expect(await screen(SIX, '--evacuate a')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^Evacuate a: 1 move, no downtime/),
    });
  });

  test('is not blocked by the reserve', async () => {
    expect((await planOf(SIX, '--evacuate a,b,c,d')).unmet).toEqual([]);
  });

  test('selects by any label, and fills new nodes evenly', async () => {
    const singles = [...'aabbcc'].flatMap((on, i) => deployment(`app${i}`, [on]));
    const { slots } = await planOf(
      list(nodes('abc'), nodes('xyz', 'green'), singles),
      '--evacuate pool=blue',
    );
    expect(slots.flatMap(({ moves }) => moves.map(({ to }) => to)).sort()).toEqual([...'xxyyzz']);
  });

  test.each([
    ['pool==blue', 'a'],
    ['pool != blue', 'bcd'],
    ['pool in (blue, red)', 'ac'],
    ['pool notin (blue,red),pool', 'b'],
    ['!pool', 'd'],
    ['label:pool', 'abc'],
  ])('selects %s as kubectl does', async (selector, names) => {
    const dump = list(
      nodes('a'),
      nodes('b', 'green'),
      nodes('c', 'red'),
      node('d'),
      deployment('web', ['a']),
    );
    const { stdout } = await planCommand(['dump.json', '--evacuate', selector, '-o', 'json'], () =>
      JSON.stringify(dump),
    );
    expect(JSON.parse(stdout).options.evacuate.nodes).toEqual([...names]);
  });

  test('gives API callers the option that lifts an obstacle, and the page its own name for it', async () => {
    const request = {
      snapshot: {
        nodes: zonedNodes('a1 a2'),
        workloads: [{ ...appOn('web', 'a1 a2'), mode: 'recreate' as const }],
      },
      options: { evacuate: { nodes: ['a1'] } },
    };
    const report = reportOn({ request, plan: await embedded.plan(request) });
    expect(report.risks?.[0]).toMatchObject({
      flags: ['--allow-recreate'],
      options: { allowRecreate: true },
    });
    expect(forPage(report).risks?.[0].message).toMatch(/use "Allow restarts with downtime"\.$/);
  });

  const pinned = deployment('web', ['a'], { annotations: { 'restow.dev/movable': 'false' } });
  test.each([
    ['a pin', list(nodes('ab'), pinned), 'a', 'shop/web-0', '--unpin opted-out'],
    ['a restart', list(nodes('abcd'), database), 'a', 'shop/db-0', '--restarts replicated'],
    ['a majority', THREE, 'a --restarts replicated', 'keep-majority', '--allow-majority'],
  ])('names %s, and the flag that lifts it', async (_, dump, flags, subject, remedy) => {
    const { exitCode, stdout } = await screen(dump, `--evacuate ${flags}`);
    expect([exitCode, stdout.replaceAll(/\s+/g, ' ')]).toEqual([
      1,
      expect.stringMatching(`${subject}.*use ${remedy}`),
    ]);
    expect((await screen(dump, `--evacuate ${flags} ${remedy}`)).exitCode).toBe(0);
  });

  test('never advises deleting a pod, which would bypass its budget', async () => {
    const guard = deployment('guard', ['a'])
      .filter(({ kind }) => kind === 'Pod')
      .map((pod) => ({ ...pod, metadata: { ...(pod.metadata as object), ownerReferences: [] } }));
    const covered = budget('guard', { selector: { matchLabels: { app: 'guard' } }, minAvailable: 1 });
    const { stderr } = await screen(list(nodes('ab'), guard, covered), '--evacuate a -o json');
    expect(stderr).toContain('no controller');
    expect(stderr).not.toMatch(/delete/i);
  });

  test('suggests no restart while another member is down', async () => {
    const degraded = database.with(3, { ...database[3], status: { phase: 'Running' } });
    const { stderr } = await screen(
      list(nodes('abcd'), degraded),
      '--evacuate a --restarts replicated -o json',
    );
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain(
      'shop/db-0: It must restart to move, and another replica is not Ready.',
    );
  });

  test('names a spread constraint that leaves no node, and its zone', async () => {
    const snapshot = {
      nodes: zonedNodes('a1 b1 c1'),
      workloads: [appOn('web', 'a1 b1 c1', 'DoNotSchedule')],
    };
    expect((await screen(snapshot, '--evacuate c1')).stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /rule topology-spread allows .* Add nodes in zone c,/,
    );
  });

  test('proves that no fewer moves would do', async () => {
    const workloads = Array.from({ length: 20 }, (_, i) => appOn(`app${i}`, i % 2 ? 'a1 b1' : 'a2 b2'));
    const snapshot = { nodes: zonedNodes('a1 a2 a3 a4 b1 b2 b3 b4'), workloads };
    const { objective } = await planOf(
      snapshot,
      '--evacuate a1,a2,b1,b2 --nodes-per-slot 1 --work-limit 20000',
    );
    expect(objective.levels).toContainEqual({ name: 'moves', value: '40', bound: '40', gap: '0' });
  });

  test('says how much room is lacking', async () => {
    expect((await screen(TIGHT, '--evacuate a,b')).stdout.replaceAll(/\s+/g, ' ')).toContain(
      'room for 4 pods, 4 cpu',
    );
  });

  test.each([
    ['x', 'unknown node "x"'],
    ['pool=red', 'no node matches'],
    ['pool=(red', 'a label selector such as'],
    ['label:', 'a label selector such as'],
    ['!pool', 'no node matches'],
    ['a --drain b', 'cannot be combined'],
    ['pool=blue --exclude-nodes a', 'is excluded'],
  ])('refuses %s', async (flags, message) => {
    expect(await screen(SIX, `--evacuate ${flags}`)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(message),
    });
  });
});
