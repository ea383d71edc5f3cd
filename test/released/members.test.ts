/** Released functions and classes, called with the arguments and member names of their release. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import hand from '../../examples/hand/snapshot.json' with { type: 'json' };
import { forwardingModules, writeForwardingModules } from '../../scripts/forward-modules.ts';
import moved from '../../scripts/moved-modules.json' with { type: 'json' };
import type { Options } from '../../src/model/options.ts';
import { resolveOptions } from '../../src/model/options.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { toProblem } from '../../src/model/to-problem.ts';
import { deployment, list, node, pod } from '../kubernetes/objects.ts';

/** The exports of released modules, as their forwarding modules give them. */
async function released(...paths: string[]) {
  const exports = Object.create(null);
  for (const path of paths) {
    for (const target of [(moved as Record<string, string | string[]>)[path] ?? path].flat()) {
      const [file, names] = target.split('#');
      const module = await import(join(import.meta.dirname, '../..', file));
      const [name, alias = name] = names?.split(' as ') ?? [];
      Object.assign(exports, name ? { [alias]: module[name] } : module);
    }
  }
  return exports;
}

function temporaryFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'restow-released-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

const CALLING: Snapshot = {
  nodes: ['a', 'b'].map((name) => ({ name, allocatable: { cpu: 4 }, pricePerHour: 1 })),
  workloads: [
    { name: 'web', requests: { cpu: 1 }, replicas: { a: 1 } },
    { name: 'db', requests: { cpu: 1 }, replicas: { b: 1 } },
  ],
  latency: { pairs: [{ from: 'a', to: 'b', microseconds: 500 }] },
  calls: [{ from: 'web', to: 'db', stress: 1000 }],
};

const problemOf = (snapshot: Snapshot, options: Options = {}) =>
  toProblem(snapshot, resolveOptions(snapshot, options));
const problem = problemOf(hand);

const SEARCH =
  'board broken construct draws gather holes index menu-search menus node-groups prefer prices repack state tries weights';
const old = await released(...SEARCH.split(' ').map((name) => `src/solver/search/${name}.ts`));

function newSearch(of = problem) {
  const relaxation = new old.Relaxation(of, 0);
  const duals = old.dualPrices(of, 0);
  const shapes = old.shapesOf(relaxation, duals);
  const { menus } = old.improveMenus(relaxation, old.firstMenus(relaxation, shapes, duals, 0), shapes);
  const { choice } = old.evaluateMenus(relaxation, menus);
  const search = {
    board: old.boardOf(of, [], 4),
    weights: new old.Weights(of, menus, 0, choice),
    groups: new old.NodeGroups(of),
    pinned: relaxation.pinned,
    broken: old.brokenGroups(of),
    draws: new old.Draws(1),
  };
  return { relaxation, menus, choice, search };
}

test('the relaxation and its weights have menus', () => {
  const { relaxation, menus, choice, search } = newSearch();
  expect(relaxation.room).toHaveLength(problem.nodes * problem.resources);
  expect(choice.menuOf).toHaveLength(problem.nodes);
  expect(search.weights.menus).toBe(menus.count);
  expect(search.weights.menuOf).toBe(choice.menuOf);
  expect(search.weights.menusFor(0)[0]).toBe(choice.bestMenu[0]);
});

test('the steps of the search take a board and draws', () => {
  const { search } = newSearch(problemOf(CALLING));
  const { board, weights } = search;
  const before = board.score().price;
  old.mend(search);
  old.construct(search);
  for (let i = 0; i < 20; i++) old.tryOnce(search);
  expect(board.score().price).toBeLessThan(before);
  expect([old.makeRoom(search), old.tryPreferred(search)]).toEqual([false, false]);
  expect(old.repack(newSearch().search, 0, [])).toBe(false);
  expect(board.looks).toBeGreaterThan(0);
  board.looks = 0;
  expect(board.looks).toBe(0);
  expect(board.crossings.isTied(0)).toBeTypeOf('boolean');
  expect(new old.Holes(board, weights, []).looks).toBe(0);
});

test('a search state has draws and menus, and changes to them are encoded', () => {
  const state = old.decodeState(old.search.start(problem));
  expect(state).toMatchObject({ draws: old.seedOf(problem), menus: { count: 0 } });
  const changed = { ...state, draws: 7, menus: { count: 1, rate: Float64Array.of(2, 3), perMove: 4 } };
  expect(old.decodeState(old.encodeState(changed))).toEqual(changed);
});

test('a filled slot counts its looks', async () => {
  const { fillSlot, sourcesOf, initialProgress } = await released(
    'src/solver/heuristic/slot.ts',
    'src/solver/heuristic/sources.ts',
    'src/solver/progress.ts',
  );
  const { looks } = fillSlot(problem, sourcesOf(problem), initialProgress(problem), undefined, 1);
  expect(looks).toBeGreaterThan(problem.nodes + problem.groups);
});

test('calls cost one sum, and a phase needs no weight of traffic', async () => {
  const ilp = await released(
    ...['communication', 'draft', 'model', 'phases', 'sum'].map((name) => `src/solver/ilp/${name}.ts`),
  );
  const calling = problemOf(CALLING, { communicationPrice: 1 });
  const sum = ilp.communication(ilp.startDraft(calling, { slots: 1, relaxed: false, nonZeros: 1e6 }));
  expect(sum).toBeInstanceOf(ilp.Sum);
  expect(sum.terms.size).toBeGreaterThan(0);
  const phase = { price: 1, preferences: 0, communication: 2, moves: 0, slots: 0, raise: true };
  const score = { price: 5, preferences: 0, communication: 3, traffic: 1, moves: 0, slots: 0 };
  expect(ilp.phaseValue(phase, score)).toBe(11);
});

test('gather and shake take a board and draws', () => {
  const { search } = newSearch(problemOf(CALLING, { communicationPrice: 1 }));
  for (let i = 0; i < 20; i++) old.gather(search);
  expect(search.board.score().communication).toBe(0);
  const { state } = search.draws;
  old.shake(search);
  expect(search.draws.state).not.toBe(state);
});

test("the policies' gather takes a list of workloads, or a set and distances", async () => {
  const { gather, Links, Placement } = await released(
    ...['gather', 'links', 'placement'].map((name) => `src/solver/policies/${name}.ts`),
  );
  const calling = problemOf(CALLING);
  const neighbours = [1, 0].map((workload) => [{ workload, stress: 1000, isCalled: workload === 0 }]);
  const between = (a: number, b: number) => Math.abs(a - b);
  const links = new Links(calling, neighbours, { placeOf: Int32Array.of(0, 1), places: 2, between });
  const [byList, bySet] = [new Placement(calling), new Placement(calling)];
  expect(gather(byList, links, [0, 1])).toBe(true);
  expect(byList.nodesOf(0)).toEqual(byList.nodesOf(1));
  gather(bySet, links, new Set([0, 1]), (node: number) => between(1, node));
  expect([bySet.nodesOf(0), bySet.nodesOf(1)]).toEqual([[1], [1]]);
});

test('no module has taken the path of a forwarder', () => {
  const declares = (path: string) => /^export (?![*{])/m.test(readFileSync(path, 'utf8'));
  expect(Object.keys(moved).filter((path) => existsSync(path) && declares(path))).toEqual([]);
});

test('the context of an explanation has an asker', async () => {
  const { Asker, contextOf } = await released('src/reasons/asker.ts', 'src/reasons/find-reasons.ts');
  const asker = new Asker(undefined);
  expect(contextOf({ snapshot: hand, options: resolveOptions(hand, {}) }, asker).asker).toBe(asker);
});

test('a dump is seen with its prices and node groups', async () => {
  const { seen } = await released('client/cluster/source.ts');
  const pool = { apiVersion: 'karpenter.sh/v1', kind: 'NodePool', metadata: { name: 'default' } };
  const objects = join(temporaryFolder(), 'dump.json');
  writeFileSync(objects, JSON.stringify(list(node('a'), deployment('web', ['a']), pool)));
  const given = { nodePrices: { a: 1 } };
  expect(await seen({ objects }, given)).toMatchObject({ given, nodeGroups: [pool] });
});

test('readFlags returns tokens', async () => {
  const { readFlags } = await released('client/terminal/flags.ts');
  expect(readFlags(['--seed', '1', 'file'], { seed: { type: 'string' } }).tokens).toMatchObject([
    { kind: 'option', name: 'seed', value: '1' },
    { kind: 'positional', value: 'file' },
  ]);
});

test('a watcher knows the age of a pod', async () => {
  const { Watcher } = await released('client/execute/watcher.ts');
  const now = vi.spyOn(performance, 'now').mockReturnValue(100);
  onTestFinished(() => now.mockRestore());
  const own = { metadata: { uid: 'pod', ownerReferences: [{ uid: 'owner', controller: true }] } };
  const mirror = (...all: object[]) => ({ all, get: () => all[0], onChange: () => () => undefined });
  const hands = { pods: mirror(own), deployments: mirror() };
  const watcher = new Watcher(hands, { controller: { uid: 'owner' }, errands: [] });
  now.mockReturnValue(350);
  expect([watcher.ageOf(own), watcher.ageOf({})]).toEqual([250, 0]);
});

test('withoutEnding waits without a lease', async () => {
  const { withoutEnding, collectedFrom, MOVE } = await released(
    'client/execute/without-ending.ts',
    'client/cluster/collect.ts',
    'src/kubernetes/annotations.ts',
  );
  const metadata = { name: 'copy', deletionTimestamp: 'now', annotations: { [MOVE]: 'run/1' } };
  const known = collectedFrom([node('a'), { ...pod('copy', 'a'), metadata }]);
  const kube = { get: () => Promise.reject(new Error('listed the pods')) };
  const tools = { kube, journal: { progress: { run: 'run' } }, say: () => undefined };
  await expect(withoutEnding(tools, known)).rejects.toThrow('listed the pods');
});

test('PersistentVolumes needs no disk support', async () => {
  const k8s = await released(
    ...['csi-drivers', 'dump', 'persistent-volumes', 'pod', 'warnings'].map(
      (name) => `src/kubernetes/${name}.ts`,
    ),
    'src/model/input/error-list.ts',
  );
  const claim = {
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data', namespace: 'shop' },
    spec: { volumeName: 'disk' },
    status: { phase: 'Bound' },
  };
  const disk = {
    kind: 'PersistentVolume',
    metadata: { name: 'disk' },
    spec: { accessModes: ['ReadWriteOnce'], csi: { driver: 'pd.csi.storage.gke.io', volumeHandle: 'disk' } },
  };
  const user = pod('db', 'a', {
    spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  });
  const warnings = new k8s.Warnings();
  const objects = list(node('a'), user, { apiVersion: 'v1', ...claim }, { apiVersion: 'v1', ...disk });
  const dump = k8s.readDump(objects, new k8s.ErrorList(), warnings);
  const volumes = new k8s.PersistentVolumes(dump, new k8s.CsiDrivers(dump));
  expect(volumes.demandsOf(k8s.readPod(dump.all('Pod')[0], warnings), undefined)).toMatchObject({
    reasons: [],
    single: [expect.anything()],
  });
});

test('an example service may wish to be apart', async () => {
  const { podSpec, SERVICES } = await released(
    'scripts/examples/cluster-pods.ts',
    'scripts/examples/cluster-services.ts',
  );
  expect(podSpec({ ...SERVICES[0], apart: 'wish' }).affinity.podAntiAffinity).toHaveProperty(
    'preferredDuringSchedulingIgnoredDuringExecution',
  );
});

test('forward-modules renews the forwarders of an earlier release, and keeps other files', () => {
  const root = temporaryFolder();
  const [stale, own] = ['client/between/rehearsal.ts', 'client/between/events.ts'];
  mkdirSync(join(root, 'client/between'), { recursive: true });
  writeFileSync(join(root, stale), "export * from '../execute/act/dry-run.ts';\n");
  writeFileSync(join(root, own), 'export const mine = 1;\n');
  writeForwardingModules(root);
  expect(readFileSync(join(root, stale), 'utf8')).toBe(forwardingModules().get(stale));
  expect(readFileSync(join(root, own), 'utf8')).toBe('export const mine = 1;\n');
  expect(writeForwardingModules(root)).toBe(0);
});
