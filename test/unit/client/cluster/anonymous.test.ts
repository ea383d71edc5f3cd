import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { collectedFrom } from '../../../../client/cluster/collect.ts';
import { pricesFrom } from '../../../../client/cluster/prices.ts';
import { convertObjects } from '../../../../client/cluster/state.ts';
import { embedded } from '../../../../client/planner/embedded.ts';
import { anonymous } from '../../../../client/planner/pseudonyms/planner.ts';
import { keepPseudonyms, Pseudonyms, revealed } from '../../../../client/planner/pseudonyms/pseudonyms.ts';
import { anonymized } from '../../../../client/planner/pseudonyms/snapshot.ts';
import type { RequestBody } from '../../../../client/planner/types.ts';
import { run } from '../../../../client/run.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { mixedSnapshot } from '../../../generate/mixed-request.ts';
import { tinySnapshot } from '../../../generate/tiny-snapshot.ts';
import { list } from '../../kubernetes/objects.ts';
import { big, small, web } from '../commands/harness.ts';

const folder = mkdtempSync(join(tmpdir(), 'restow-names-'));
vi.stubEnv('RESTOW_NAMES', join(folder, 'names.json'));
afterAll(() => rmSync(folder, { recursive: true }));

const example = join(import.meta.dirname, '../../../../examples/cluster');
const { snapshot } = convertObjects(
  collectedFrom(JSON.parse(readFileSync(join(example, 'objects.json'), 'utf8')).items),
  pricesFrom(join(example, 'prices.json')),
  'the example',
);

/** A plan without its digests, which differ because they cover the pseudonyms. */
function meant({ snapshotDigest: _, questionDigest: __, ...plan }: Plan) {
  return plan;
}

test('no name of a cluster is left in its snapshot', () => {
  const names = new Set(
    snapshot.workloads.flatMap(({ namespace = '', name, replicas, labels = {} }) => [
      ...[namespace, name, ...Object.values(labels)],
      ...(Array.isArray(replicas) ? replicas.flatMap((replica) => [replica.name ?? '', replica.node]) : []),
    ]),
  );
  for (const { name, location = '', labels = {} } of snapshot.nodes)
    for (const each of [name, location, ...Object.values(labels)]) names.add(each);
  expect(names.size).toBeGreaterThan(200);
  const texts = new Set<string>();
  JSON.stringify(anonymized(snapshot, new Pseudonyms()), (_, value) => {
    if (typeof value === 'string') for (const text of value.split(/[/ ]/)) texts.add(text);
    return value;
  });
  // Words of the format, and keys of taints, which stay.
  const known = new Set(['spot', 'edge', 'gpu']);
  expect([...names].filter((name) => texts.has(name) && !known.has(name))).toEqual([]);
});

test('pseudonyms give the same plan, and the answer has the real names', async () => {
  const asked: RequestBody = {
    snapshot,
    options: { strategy: 'heuristic', exclude: { nodes: ['wide-a-1'], workloads: ['shop/cart'] } },
  };
  const seen: RequestBody[] = [];
  const spied = anonymous({
    ...embedded,
    plan(question) {
      seen.push(question);
      return embedded.plan(question);
    },
  });
  const plan = await spied.plan(asked);
  expect(plan.slots.length).toBeGreaterThan(0);
  expect(meant(plan)).toEqual(meant(await embedded.plan(asked)));
  expect(JSON.stringify(seen[0].options)).not.toMatch(/wide-a-1|cart/);
  expect((await spied.check({ snapshot, plan })).valid).toBe(true);
  await expect(spied.plan({ snapshot, options: { exclude: { nodes: ['nowhere'] } } })).rejects.toThrow(
    'nowhere',
  );
});

test('every rule has the same effect with pseudonyms', async () => {
  for (let seed = 1; seed <= 15; seed++) {
    const snapshot = mixedSnapshot(tinySnapshot(seed), seed);
    const asked = { snapshot, options: { strategy: 'heuristic' } };
    const [plain, veiled] = await Promise.all([embedded.plan(asked), anonymous(embedded).plan(asked)]);
    expect({ seed, cost: veiled.cost, inherited: veiled.inherited.length }).toEqual({
      seed,
      cost: plain.cost,
      inherited: plain.inherited.length,
    });
  }
});

test('existing pseudonyms stay when names are added', () => {
  const first = new Pseudonyms();
  first.learn('node', ['b', 'd']);
  const later = new Pseudonyms(first.entries);
  later.learn('node', ['a', 'b', 'c', 'd']);
  expect(['b', 'd', 'a', 'c'].map((name) => later.of('node', name))).toEqual(
    [1, 2, 3, 4].map((number) => `anon-node-00000${number}`),
  );
  expect(later.reveal({ 'anon-node-000002': ['from anon-node-000001.'] })).toEqual({ d: ['from b.'] });
});

test('concurrent processes never assign the same pseudonym', () => {
  let isFirst = true;
  const given = keepPseudonyms((pseudonyms) => {
    if (isFirst) {
      isFirst = false;
      keepPseudonyms((others) => others.of('node', 'theirs'));
    }
    return pseudonyms.of('node', 'ours');
  });
  expect(revealed(given)).toBe('ours');
  expect(keepPseudonyms((pseudonyms) => pseudonyms.of('node', 'theirs'))).not.toBe(given);
});

test('a plan for an anonymized snapshot is accepted directly', async () => {
  const source = ['--objects', join(folder, 'dump.json')];
  writeFileSync(source[1], JSON.stringify(list(big, small, web)));
  const restow = async (...argv: string[]) => {
    let out = '';
    const print = (text: string) => {
      out += text;
    };
    const code = await run(argv, { out: print, say: () => undefined, confirm: async () => false, env: {} });
    return { code, out };
  };
  const printed = await restow('snapshot', ...source, '--anonymize', '-o', 'json');
  const plan = await embedded.plan({
    ...JSON.parse(printed.out),
    options: { strategy: 'heuristic', reserve: 'none' },
  });
  expect(plan.slots[0].moves[0].from).toMatch(/^anon-node-/);
  const file = join(folder, 'plan.json');
  writeFileSync(file, JSON.stringify(plan));
  expect(await restow('check', file, ...source)).toMatchObject({ code: 0 });
  expect((await restow('verify', file, ...source)).out).toMatch(/big +in use/);
});

test('a target gets pseudonyms too', async () => {
  const nodes = ['a', 'b'].map((name) => ({ name, pricePerHour: 1, allocatable: { cpu: 1 } }));
  const { slots } = await anonymous(embedded).plan({
    snapshot: { nodes, workloads: [{ name: 'web', requests: { cpu: 1 }, replicas: { a: 1 } }] },
    options: { strategy: 'target', target: [{ workload: 'web', nodes: { b: 1 } }] },
  });
  expect(slots[0].moves).toMatchObject([{ from: 'a', to: 'b' }]);
});
