import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SharedValues } from '../../../../src/input/shared-values.ts';
import { ObjectSet } from '../../../../src/kubernetes/objects/object-set.ts';
import { replicasOwner } from '../../../../src/kubernetes/objects/replicas-owner.ts';
import { ErrorList } from '../../../../src/model/values/error-list.ts';
import { prepareCluster } from '../../../../src/planning/prepare.ts';
import { NO_OFFERS } from '../../planning/advised.ts';
import { deployment, list, node } from '../objects.ts';

const SECRET = 'canary-7f3a';
const copy = (value: unknown) => JSON.parse(JSON.stringify(value));

async function read(dump: unknown, maxMemory?: number) {
  const set = new ObjectSet(maxMemory);
  await set.read([JSON.stringify(dump)], 'dump');
  return set.list;
}

function prepared(objects: unknown, settings = {}) {
  const errors = new ErrorList();
  const { snapshot, immovable } = prepareCluster(objects, { estimatePrices: true, ...settings }, errors);
  expect(errors.total).toBe(0);
  return { snapshot, immovable };
}

test('sharing changes no value', async () => {
  const shared = new SharedValues();
  const alike = fc.constantFrom([], {}, [0], { 0: 0 }, '0', 0, null, false, { a: 1, b: 1 }, { b: 1, a: 1 });
  await fc.assert(
    fc.property(fc.array(fc.oneof(alike, fc.jsonValue())), (values) => {
      const text = `{"values":${JSON.stringify(values)},"__proto__":{"a":[]}}`;
      expect(JSON.stringify(shared.shareFields(JSON.parse(text)))).toBe(text);
    }),
    { seed: 1, numRuns: 300 },
  );
});

test.each(['cluster/objects.json', 'usage/dump.json', 'bill/dump.json'])(
  'what is dropped from %s changes no snapshot',
  async (file) => {
    const dump = JSON.parse(readFileSync(`examples/${file}`, 'utf8'));
    // The smaller dumps show that the offers stay too.
    const settings = file.startsWith('cluster') ? NO_OFFERS : {};
    expect(prepared(await read(dump), settings)).toEqual(prepared(dump, settings));
  },
);

test('replicas share their containers with the template, and no secret stays', async () => {
  const containers = [
    { name: 'main', env: [{ name: 'A', value: SECRET }], resources: { requests: { cpu: '1' } } },
  ];
  const [owner, ...others] = copy(deployment('web', ['a', 'b'], { spec: { containers } }));
  const applied = (spec: object) => ({
    'argocd.argoproj.io/instance': 'web',
    'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ spec: { ...spec, containers } }),
  });
  const owners = [{ replicas: 2 }, {}].map((spec, i) => ({
    ...owner,
    metadata: { name: `web-${i}`, annotations: applied(spec) },
  }));
  const { items } = await read(list(owners, others));
  const [first, second, , ...pods] = items as (typeof owner)[];
  expect(JSON.stringify(items)).not.toContain(SECRET);
  expect(pods).toHaveLength(2);
  for (const { spec } of pods) expect(spec.containers).toBe(first.spec.template.spec.containers);
  expect([replicasOwner(first, [])?.title, replicasOwner(second, [])]).toEqual(['Argo CD', undefined]);
});

test('an idle ReplicaSet is dropped, unless a pod still names it', async () => {
  const [owner, set, pod] = copy(deployment('web', ['a']));
  const idle = (name: string) => ({
    ...set,
    metadata: { ...set.metadata, name, uid: name },
    spec: { ...set.spec, replicas: 0 },
    status: {},
  });
  const ownerReferences = [{ ...pod.metadata.ownerReferences[0], name: 'web-old', uid: 'web-old' }];
  const late = { ...pod, metadata: { ...pod.metadata, name: 'late', uid: 'late', ownerReferences } };
  const dump = list(node('a'), owner, set, pod, idle('web-old'), idle('web-older'), late);
  const kept = await read(dump);
  expect(kept.items.filter(({ kind }) => kind === 'ReplicaSet')).toHaveLength(2);
  expect(prepared(kept)).toEqual(prepared(dump));
});

test('the limit is on what is kept', async () => {
  const padded = (name: string, field: string) =>
    deployment(name, ['a'], { spec: { containers: [{ name: 'main', [field]: [name.repeat(100_000)] }] } });
  expect((await read(list(padded('a', 'args'), padded('b', 'args')), 150_000)).items).toHaveLength(6);
  await expect(read(list(padded('a', 'new'), padded('b', 'new')), 150_000)).rejects.toThrow('more objects');
});

test.each([
  ['', '{"kind":"X"}'],
  ['{"items":[', '1,'],
])('reading ends early on %s%s without end', async (start, repeated) => {
  function* endless() {
    for (yield start; ;) yield repeated.repeat(500);
  }
  await expect(new ObjectSet().read(endless(), 'dump')).rejects.toThrow('are not Kubernetes objects');
});
