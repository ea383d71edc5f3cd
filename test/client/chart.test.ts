import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { manifests } from '../../client/install/manifests.ts';
import { workloads } from '../../client/install/workloads.ts';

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

test.each([
  ['report', true, []],
  ['automatic', false, ['restow-adopter in shop']],
  ['automatic', true, ['restow-keeper in restow-system', 'restow-adopter in shop']],
] as const)(
  'in mode %s, with admission policies %s, pods may be created by %j',
  (mode, hasPolicies, expected) => {
    const creating = objects.flatMap(({ metadata, rules = [] }) =>
      (rules as { resources: string[]; verbs: string[] }[]).some(
        ({ resources, verbs }) => resources.includes('pods') && verbs.includes('create'),
      )
        ? metadata.name
        : [],
    );
    const config = { mode, policy: { namespaces: ['shop'], adopt: true }, terms: {} };
    const granted = workloads({ image: 'restow', agent: { config, text: '' }, hasPolicies }).flatMap(
      ({ metadata, roleRef }) => {
        const { name = '' } = (roleRef ?? {}) as { name?: string };
        return creating.includes(name) ? `${name} in ${metadata.namespace}` : [];
      },
    );
    expect(granted).toEqual(expected);
  },
);
