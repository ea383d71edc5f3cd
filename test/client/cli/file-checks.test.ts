import { expect, test } from 'vitest';
import { list, node } from '../../kubernetes/objects.ts';
import { big, harness, small, web } from './harness.ts';

const { folder, file, restow, plan } = harness();
const dump = file(list([big, ...small, ...web]));

test.each([
  ['would overwrite', [dump, '--out', dump]],
  ['there is no folder', [dump, '--out', `${folder}/none/p.json`]],
  ['put it first', ['--kubeconfig', `${folder}/none`, '--catalog', dump]],
])('refuses before planning: %s', async (text, args) => {
  expect(await restow('plan', ...args)).toMatchObject({
    code: 2,
    out: '',
    err: expect.stringContaining(text),
  });
});

test('keeps a node that looks empty when a ready pod is missing', async () => {
  const owners = web
    .filter(({ kind }) => kind !== 'Pod')
    .map((each) => ({ ...each, status: { readyReplicas: 1 } }));
  const partial = file(list([big, ...small, ...owners]));
  expect((await plan(partial)).options.keep?.nodes).toEqual(['big']);
});

test('says what is wrong with the prices', async () => {
  const unpriced = file(list([node('big'), ...small, ...web]));
  const run = (csv: string) => restow('plan', unpriced, '--prices', file(csv));
  expect((await run('node,price per hour\nbgi,1')).text).toContain('Next fix the prices');
  expect((await run('node,price per hour\n')).err).toContain('no rows');
});

test('help lists the report formats', async () => {
  expect((await restow('plan', '--help')).text).toContain('html or markdown');
});
