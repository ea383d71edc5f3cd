import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { manifests } from '../../client/install/manifests.ts';

const HEADER = '# Generated from client/install: npx vitest run test/client/chart.test.ts --update\n';
const objects = manifests({ hasPolicies: true, subjects: [] });

test.each([
  ['roles', objects.filter(({ kind }) => kind === 'ClusterRole')],
  ['gate-policy', objects.filter(({ kind }) => kind === 'MutatingAdmissionPolicy')],
  ['alerts', [parse(readFileSync(join(import.meta.dirname, '../../client/install/alerts.yaml'), 'utf8'))]],
])('the chart has the same %s as install', async (name, documents) => {
  const text = documents.map((each) => stringify(each, { aliasDuplicateObjects: false })).join('---\n');
  await expect(HEADER + text).toMatchFileSnapshot(`../../charts/restow/generated/${name}.yaml`);
});
