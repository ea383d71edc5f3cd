import { expect, test } from 'vitest';
import { prune } from '../../../../src/kubernetes/input/prune.ts';
import { deployment, list, node } from '../../kubernetes/objects.ts';
import { advised } from '../advised.ts';

const names = ['n1', 'n2', 'n3', 'n4'];
const nodes = names.map((name) => node(name, {}, { labels: { 'eks.amazonaws.com/nodegroup': 'general' } }));
const small = { name: 'main', resources: { requests: { cpu: '100m' } } };
const apps = names.flatMap((name) => deployment(`app-${name}`, [name], { spec: { containers: [small] } }));

function autoscaler(...args: string[]) {
  const containers = [
    { ...small, image: 'autoscaling/cluster-autoscaler:v1.34.0', command: ['./cluster-autoscaler'], args },
  ];
  return deployment('autoscaler', ['n2'], { spec: { containers } }).map(prune);
}

function status(minSize: number) {
  const data = { status: `nodeGroups:\n- name: general\n  health: {minSize: ${minSize}}` };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'cluster-autoscaler-status' }, data };
}

test.each([
  ['--nodes=3:15:general', autoscaler('--nodes=3:15:general'), 1, false],
  ['--nodes and its value', autoscaler('--nodes', '3:15:general'), 1, false],
  ['a flag and the status', [...autoscaler('--nodes=3:15:general'), status(2)], 2, false],
  [
    'auto-discovery and the status',
    [...autoscaler('--node-group-auto-discovery=asg:tag=a'), status(3)],
    1,
    false,
  ],
  ['auto-discovery alone', autoscaler('--node-group-auto-discovery=asg:tag=a'), 3, true],
  [
    "RKE2's DNS scaler",
    deployment('dns', ['n2'], {
      spec: { containers: [{ ...small, image: 'rancher/hardened-cluster-autoscaler:v1.10.2' }] },
    }).map(prune),
    3,
    false,
  ],
  ['no autoscaler', [], 3, false],
])('nodes that go with %s', async (_, objects, count, isUnknown) => {
  const { removed, snapshot } = await advised(list(nodes, apps, objects), {
    reserve: 'none',
    workLimit: 20_000,
  });
  expect(removed).toHaveLength(count);
  expect(JSON.stringify(snapshot.warnings ?? []).includes('minimums are unknown')).toBe(isUnknown);
});

test("the autoscaler's other flags are dropped", () => {
  expect(JSON.stringify(autoscaler('--nodes=3:15:general', '--token=secret'))).not.toContain('secret');
});
