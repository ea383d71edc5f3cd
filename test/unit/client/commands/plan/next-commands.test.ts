import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { COMMANDS } from '../../../../../client/commands/index.ts';
import { commandText } from '../../../../../client/terminal/command-line.ts';
import { readFlags } from '../../../../../client/terminal/flags.ts';
import { memoized } from '../../../../../src/model/values/memoized.ts';
import { machine, nodePool, requesting } from '../../../kubernetes/machines.ts';
import { deployment, list, statefulSet } from '../../../kubernetes/objects.ts';
import { big, harness, NO_RESERVE, priced, small, web } from '../harness.ts';

const { file, folder, restow, plan } = harness();
const connection = { kubeconfig: join(folder, "team's config"), context: 'prod $(eu)' };
const CONNECTION = Object.entries(connection).flatMap(([flag, value]) => [`--${flag}`, value]);

/** The commands after "Next:", as a shell splits them. */
async function suggested(...argv: string[]): Promise<string[][]> {
  const { out, err } = await restow('plan', ...argv);
  expect(out, err).toContain('Next:');
  const lines = out.slice(out.indexOf('Next:')).match(/^ {2}(restow|kubectl) (.*\\\n)*.*/gm) ?? [];
  return lines.map((line) =>
    execFileSync('sh', ['-c', `printf '%s\\n' ${line}`], { encoding: 'utf8' })
      .trimEnd()
      .split('\n'),
  );
}

const firstWorkload = memoized(
  async (input: string) =>
    (await plan(input, '--max-moves=0', '--strategy=heuristic', '--work-limit=1')).placement[0].workload,
);

test.each(
  globSync('examples/*/{snapshot,objects,dump}.json').flatMap((input) => [
    [input, '9'],
    [input, '0'],
  ]),
)(
  'the commands suggested for %s with at most %s moves keep its cluster and safeguards',
  async (input, moves) => {
    const config = file({ workLimit: 2_000, steps: 'none', replicasPerSlot: 2 }, 'my settings.json');
    const workload = await firstWorkload(input);
    const own = [
      input,
      ...CONNECTION,
      '--config',
      config,
      '--exclude-workloads',
      workload,
      '--max-moves',
      moves,
    ];
    const first = await plan(...own);
    const saved = join(folder, 'plan.json');
    const commands = await suggested(...own);
    expect(commands).not.toEqual([]);
    for (const [, name, ...words] of commands) {
      const argv = words.map((word) => (word === 'plan.json' ? saved : word));
      expect(readFlags(argv, COMMANDS.get(name)?.flags ?? {}).values).toMatchObject({
        ...connection,
        config,
      });
      if (name === 'apply') {
        // It gets as far as the user's kubeconfig, which does not exist.
        expect((await restow(name, ...argv)).err).toContain(connection.kubeconfig);
        continue;
      }
      const { out, err } = await restow(
        name,
        ...argv,
        '--json',
        ...(argv.includes('--explain') ? ['--explain-limit=1'] : []),
      );
      expect(out, err).not.toBe('');
      const answer = JSON.parse(out);
      // These two are defaults of a saving, which the goal of making room does not have.
      const { reserve: _, keepRoom: __, ...ofEveryGoal } = first.options;
      expect(answer.plan ?? answer).toMatchObject({
        snapshotDigest: first.snapshotDigest,
        options: argv.includes('--make-room') ? ofEveryGoal : first.options,
      });
    }
  },
);

test('advice for the live cluster drops only the dump and the manifests', async () => {
  const own = [...CONNECTION, '--exclude-workloads', 'shop/base'];
  const partial = list(
    big,
    small,
    deployment('web', ['big'], { namespace: 'lost', deployment: { status: { readyReplicas: 1 } } })[0],
  );
  expect(await suggested(file(partial), ...own)).toEqual([['restow', 'plan', ...own]]);
  const half = requesting({ cpu: 2 });
  const dump = file(
    list(priced('a', 1), priced('b', 1), deployment('base', ['a'], half), deployment('web', ['b'], half)),
  );
  const adding = (cpu: number) =>
    suggested(dump, '--add', file(deployment('new', ['a'], requesting({ cpu }))[0]), ...own);
  expect(await adding(3)).toEqual([['restow', 'plan', ...own, '--make-room', '--out', 'plan.json']]);
  expect((await adding(1))[0].slice(-4)).toEqual(CONNECTION);
});

test("a step's flags replace those of the user", async () => {
  const dump = file(
    list(big, priced('small', 1), statefulSet('db', ['big']), statefulSet('cache', ['small'])),
  );
  const [[, , ...argv]] = await suggested(dump, ...NO_RESERVE, '--restarts', 'none');
  expect((await plan(...argv)).downtime).toBe(1);
});

test('Karpenter removes the nodes that it replaces', async () => {
  const dump = list(
    nodePool([]),
    machine('a', 'm5.4xlarge', { 'karpenter.sh/nodepool': 'main' }),
    deployment('web', ['a']),
  );
  const [, apply] = await suggested(file(dump), '--catalog', '--steps=none', '--work-limit=20000');
  expect(apply.join(' ')).toBe('restow apply plan.json --open karpenter --emptied karpenter');
});

test('an applied plan is not suggested again', async () => {
  const { text } = await restow(
    'plan',
    file(list(priced('big', 10, { spec: { unschedulable: true } }), small)),
  );
  expect(text).toContain('Next: the nodes to remove are empty and cordoned already');
  expect(text).not.toContain('restow apply');
});

test('URLs lose their secrets, and other values stay whole', () => {
  expect(
    commandText(['restow'], {
      prometheus: 'https://me:pw@host/a?token=t',
      context: 'me@prod',
      'ignore-priority-below': '-5',
    }),
  ).toBe('restow --prometheus https://host/a --context me@prod --ignore-priority-below=-5');
});

test('--from names the settings that differ from those of its plan', async () => {
  const dump = file(list(big, small, web));
  const flags = ['--restarts', 'evictable', '--exclude-workloads', 'shop/base'];
  const saved = file(await plan(dump, ...NO_RESERVE, ...flags));
  const from = async (...more: string[]) =>
    (await restow('plan', dump, ...NO_RESERVE, '--from', saved, ...more)).err;
  expect(await from()).toContain('other settings for excludeWorkloads, restarts.');
  expect(await from(...flags)).not.toContain('--from');
});
