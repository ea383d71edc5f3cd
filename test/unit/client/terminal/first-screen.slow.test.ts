import { expect, onTestFinished, test, vi } from 'vitest';
import { embedded } from '../../../../client/planner/embedded.ts';
import { run } from '../../../../client/run.ts';
import { screenTop } from '../../../../client/terminal/first-screen.ts';
import { condensed, shellCommand } from '../../../../client/terminal/layout.ts';
import { screenRisks } from '../../../../client/terminal/screen-risks.ts';
import type { Report } from '../../../../src/planning/report/format.ts';
import { random } from '../../../generate/random.ts';
import { budget, controller, deployment, list, node, pod, statefulSet } from '../../kubernetes/objects.ts';
import { big, harness, NO_RESERVE, priced, REGION, small, TYPE, web } from '../commands/harness.ts';

const { file, restow, report } = harness(NO_RESERVE);
const { restow: withReserve } = harness();
const scratch = { spec: { volumes: [{ name: 'cache', emptyDir: {} }] } };
const service = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace: 'shop' },
  spec: { selector: { app: name }, ports: [{ port: 80 }] },
});
const asking = (requests: object) => ({ spec: { containers: [{ name: 'main', resources: { requests } }] } });

/** Both streams, in the order in which a terminal shows them. */
async function screenOf(...argv: string[]): Promise<string> {
  let screen = '';
  const out = (text: string): void => {
    screen += text;
  };
  await run(['plan', ...argv], { out, say: (text) => out(`${text}\n`), confirm: async () => false, env: {} });
  const lines = screen.trimEnd().split('\n');
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  return screen;
}

/** Long names, several kinds of pins, typos, missing prices and unprotected Services. */
function messyCluster(seed: number) {
  const draw = random(seed);
  const names = Array.from(
    { length: draw.int(4, 7) },
    (_, i) => `ip-10-0-${i}-17.eu-central-1.compute.internal`,
  );
  const nodes = names.map((name, i) =>
    node(name, {}, { labels: { [TYPE]: i === 3 && seed % 2 ? 'own' : 'm5.4xlarge', [REGION]: 'us-east-1' } }),
  );
  const on = (count: number) => Array.from({ length: count }, () => draw.pick(names));
  const kinds = [
    (name: string) => deployment(name, on(2), scratch),
    (name: string) => [...deployment(name, on(2)), service(name)],
    (name: string) => deployment(name, on(1), asking({ memory: '512m' })),
    (name: string) => deployment(name, on(1), asking({})),
    (name: string) => deployment(name, on(1), asking({ cpu: '100m', memroy: '1Gi' })),
    (name: string) => statefulSet(name, on(1), scratch),
    (name: string) => [
      ...statefulSet(name, on(2)),
      budget(name, { maxUnavailable: 1, selector: { matchLabels: { app: name } } }),
    ],
    (name: string) => [pod(name, undefined, { ...asking({ cpu: '500' }), status: { phase: 'Pending' } })],
    (name: string) => [pod(name, names[0], { metadata: controller('batch/v1', 'Job', name) })],
  ];
  const workloads = Array.from({ length: 9 }, (_, i) =>
    draw.pick(kinds)(`payments-reconciliation-worker-${i}`),
  );
  return list(nodes, ...workloads);
}

test("the example's screen has the bill, the risk, the further savings and the next command", async () => {
  expect(await screenOf('examples/cluster/objects.json', '--work-limit', '200000')).toMatch(
    /^Save about [\d,]+ USD a month \(\d+ %\): 3,170 today → [\d,]+, at estimated prices\n.*! Not Ready.*Already wrong: no room for 1 pending pod.*restow apply plan.json\n\nWith more flags.*--catalog/s,
  );
});

test.each([1, 2, 3, 4, 5])(
  'messy cluster %i shows or names every step, and loses no risk uncounted',
  async (seed) => {
    const flags = [[], ['--allow-recreate', '--spot', ...NO_RESERVE], ['--make-room']][seed % 3];
    const args = [file(messyCluster(seed)), '--work-limit', '5000', ...flags];
    const screen = await screenOf(...args);
    const { out } = await withReserve('plan', ...args, '-o', 'report');
    const counted = Number(/! (\d+) more warnings?:/.exec(screen)?.[1] ?? 0);
    const shown = (screen.match(/^ {2}! /gm)?.length ?? 0) - Math.sign(counted);
    const whole: Report = JSON.parse(out);
    expect(shown + counted).toBe(screenRisks(whole).length);
    const saving = whole.steps.slice(1).filter(({ status }) => status === 'saves');
    // A step's last flag is its own. One before it may belong to a step that the screen has tried in vain.
    for (const step of saving) expect(screen).toContain(step.flags.findLast((flag) => flag.startsWith('--')));
    expect(screen).toMatch(/(today →|You pay).*^Next: /ms);
  },
);

test.each([
  [10, 'Risk 9.'],
  [30, '21 more warnings: -o wide'],
])('%i warnings get ten lines below the headline', async (length, last) => {
  const idle = await report(file(list(big, web)), '--steps', 'none');
  const risks = Array.from({ length }, (_, i) => ({ code: 'x', source: 'input', message: `Risk ${i}.` }));
  const lines = screenTop({ ...idle, risks }, 80).map(({ text }) => text);
  expect(lines[0]).toMatch(/^Nothing to save/);
  expect(lines.slice(-10)).toEqual([
    ...risks.slice(0, 9).map(({ message }) => `  ! ${message}`),
    `  ! ${last}`,
  ]);
});

test("the screen searches for the reserve's cost only where it could state it", async () => {
  const solve = vi.spyOn(embedded, 'plan');
  onTestFinished(() => solve.mockRestore());
  const searches = async (dump: string, ...flags: string[]) => {
    solve.mockClear();
    await withReserve('plan', dump, '--time-limit', '600', ...flags);
    return solve.mock.calls.filter(([{ options }]) => options.reserve === 'none').length;
  };
  const saving = file(list(big, small, priced('spare', 1), priced('other', 1), web));
  expect([await searches(saving), await searches(saving, '-o', 'wide')]).toEqual([0, 1]);
});

test('emptyDir data is a risk only for the pods that move', async () => {
  const cache = deployment('cache', ['big'], scratch);
  const messages = async (...flags: string[]) =>
    (await report(file(list(big, small, cache)), ...flags)).risks?.filter(({ code }) => code === 'empty-dir');
  expect(await messages()).toMatchObject([
    { message: '1 pod of shop/cache loses its emptyDir data, as in a rollout.' },
  ]);
  expect(await messages('--max-moves', '0')).toEqual([]);
});

test('data loss and downtime come before what only makes the cluster tighter', async () => {
  const dump = file(list(big, small, statefulSet('db', ['big'], scratch)));
  const { risks = [] } = await report(dump, '--allow-recreate', '--unpin', 'empty-dir');
  expect(risks.map(({ code }) => code)).toEqual(['empty-dir', 'downtime', 'less-room']);
  const { text } = await restow('plan', dump, '--allow-recreate', '--unpin', 'empty-dir', '-o', 'wide');
  expect(text).toContain(`Caution ${risks[0].message} Caution ${risks[1].message}`);
});

test('only warnings with the same cause are joined', () => {
  const warning = (code: string, subject: string) => ({ code, subject, message: `${subject} is odd.` });
  const codes = ['owner-cycle', 'owner-cycle', 'x', 'x', 'input', 'input'];
  expect(condensed(codes.map((code, i) => warning(code, 'abcdef'[i])))).toEqual([
    'a, b: Its ownerReferences form a cycle.',
    'c is odd. Likewise d.',
    'e is odd.',
    'f is odd.',
  ]);
});

test('a kind that the cluster lacks is no warning, unless the dump may have left it out', async () => {
  const absent = async (...more: object[]) =>
    (await report(file(list(big, small, web, ...(more as []))))).warnings.filter(
      ({ code }) => code === 'absent-kind',
    );
  expect(await absent(service('other'))).toEqual([]);
  expect(await absent()).toHaveLength(3);
  expect((await restow('plan', file(list(big, small, web)))).err).toBe('');
});

test('a blocker promises only the nodes that nothing else keeps', async () => {
  const dump = file(
    list(big, priced('other', 5), small, statefulSet('db', ['big', 'other']), pod('bare', 'big')),
  );
  expect((await report(dump)).blockers).toMatchObject([
    { cause: 'recreate', nodes: ['big', 'other'], alone: { nodes: ['other'], monthlyCost: '3650' } },
    { cause: 'bare-pod', nodes: ['big'], alone: { nodes: [] } },
  ]);
  expect((await restow('plan', dump, '-o', 'wide')).text).toMatch(
    /frees at most 1 node \(3,650 USD a month\).*frees no node by itself/,
  );
});

test('replicas that share one node and stay there are named', async () => {
  const dump = file(list(big, small, deployment('web', ['big', 'big']), deployment('api', ['big', 'small'])));
  expect((await restow('plan', dump, '--max-moves', '0')).text).toContain(
    'all replicas of shop/web share one node',
  );
});

test('a few moves are listed', async () => {
  expect((await restow('plan', file(list(big, small, web)))).out).toContain(
    '  Remove 1 of 2 nodes (big) by moving 1 pod. No downtime.\n    shop/web: big → small\n',
  );
});

test.each([
  [[big, web], 'Remove 2 of 3 nodes (big, idle already empty) by moving 1 pod.'],
  [[big, web, priced('another-idle-node', 5)], 'Remove 3 of 4 nodes (2 already empty) by moving 1 pod.'],
  [[], 'Remove 1 of 2 nodes (idle already empty). No pod moves.'],
])('a node that was empty before the plan is told apart, case %#', async (more, expected) => {
  expect((await restow('plan', file(list(small, priced('idle', 5), ...more)))).text).toContain(expected);
});

test('where no single remedy frees a node, each cause is put in words', async () => {
  const master = priced('master', 1, { labels: { 'node-role.kubernetes.io/control-plane': '' } });
  const job = pod('backup', 'big', { metadata: controller('batch/v1', 'Job', 'backup') });
  const screen = await screenOf(file(list(master, big, job, pod('bare', 'big'))));
  expect(screen).toContain('pods that cannot move keep 1 node; 1 is protected\n');
  expect(screen).toMatch(/shop\/bare: It has no controller.*\n.*shop\/backup: A Job would count/);
});

test('the summary shows a resource other than CPU and memory', async () => {
  const { text } = await restow('plan', 'examples/nomad/snapshot.yaml', '--allow-recreate');
  expect(text).toContain('Requested: memory 27 → 55 %, mhz 31 → 63 %.');
});

test.each(['summary', 'wide'])('a chosen step that saves nothing is named in the %s', async (format) => {
  const argv = ['plan', file(list(big, small, web)), ...(format === 'wide' ? ['-o', format] : [])];
  expect((await restow(...argv, '--steps', 'restarts,replicated-restarts')).text).toContain(
    'These steps found no further saving: Restart replicated workloads; Allow restarts',
  );
  expect((await restow(...argv, '--steps', 'right-size')).text).toMatch(/Right-size requests.*Supply 7 days/);
});

test('a step is one row, whose catches read as one text above its flags', async () => {
  const dump = file(list(big, small, statefulSet('db', ['big'], scratch)));
  expect(await screenOf(dump, ...NO_RESERVE)).toMatch(
    /^With more flags.*:\n {2}7,300 {2}Allow restarts: 1 move, 1 pod briefly down, emptyDir data lost\n +--allow-recreate --unpin empty-dir\n/m,
  );
});

test('a long command keeps each flag on the line of its value', () => {
  expect(shellCommand(['restow', 'plan', 'my dump.json', '--spot', '--out', 'plan.json'], 46)).toBe(
    "  restow plan 'my dump.json' --spot \\\n    --out plan.json",
  );
});

test('a workload with several causes is listed once, and a cause is never only a code', async () => {
  const master = priced('master', 1, { labels: { 'node-role.kubernetes.io/control-plane': '' } });
  const local = { spec: { volumes: [{ name: 'data', hostPath: { path: '/data' } }] } };
  const stuck = await screenOf(file(list(master, big, pod('agent', 'big', local), pod('bare', 'big'))));
  expect(stuck.match(/shop\/agent/g)).toHaveLength(1);
  expect(stuck).toMatch(
    /agent: It has no controller.* It uses a\s+hostPath.*shop\/bare: It has no controller/s,
  );
  expect((await restow('plan', file(list(big, small, pod('bare', 'big'))))).text).toContain(
    'Blocked by shop/bare: It has no controller to create a replacement pod. Run these pods under a Deployment. That frees at most 1 node',
  );
});

test("a remark's further lines are indented", async () => {
  expect(await screenOf(file(list(big, small, pod('bare', 'big'))), ...NO_RESERVE)).toMatch(
    /^Blocked by shop\/bare: .*\n( {2}\S.*\n)+\S/m,
  );
});

test('a workload that the snapshot pins is listed only with -o wide, or if nothing can be saved', async () => {
  const nodes = [1, 2, 3].map((n) => ({ name: `n${n}`, pricePerHour: n, allocatable: { cpu: 4 } }));
  const on = (name: string, node: string, movable = true) => ({
    name,
    requests: { cpu: 1 },
    replicas: { [node]: 1 },
    movable,
  });
  const pinned = [on('base', 'n1'), on('postgres', 'n3', false)];
  const saves = file({ nodes, workloads: [...pinned, on('web', 'n2')] });
  expect(await screenOf(saves)).toMatch(/^Save (?!.*(Blocked by|movable))/s);
  expect((await restow('plan', saves, '-o', 'wide')).text).toContain('Set movable to true');
  const stuck = file({
    nodes: [nodes[0], nodes[2]],
    workloads: [on('postgres', 'n3', false), on('base', 'n1', false)],
  });
  expect(await screenOf(stuck)).toMatch(
    /What cannot move:.* and 1 more: The snapshot pins it\.(?!.*movable)/s,
  );
});

test.each([
  ['restow.dev/movable', 'false'],
  ['karpenter.sh/do-not-disrupt', 'true'],
  ['cluster-autoscaler.kubernetes.io/safe-to-evict', 'false'],
])('the screen does not ask to remove the annotation %s', async (key, value) => {
  const db = deployment('db', ['big'], { metadata: { annotations: { [key]: value } } });
  const dump = file(list(big, small, db, priced('other', 5), deployment('web', ['other'])));
  expect((await restow('plan', dump, '-o', 'wide')).text).toContain('Remove the annotation');
  expect((await restow('plan', dump)).text).toMatch(/^Save (?!.*annotation)/);
});

test('a wide gap gets the flag for a longer search, unless the user has set a limit', async () => {
  const advice = 'A longer search may find a better plan: add --time-limit 2m.\n';
  expect(await screenOf(file(list(big, small, web)), ...NO_RESERVE)).not.toContain(advice);
  // Without work, the search leaves the gap that the default limit leaves on a hard cluster.
  const { plan } = embedded;
  const spy = vi
    .spyOn(embedded, 'plan')
    .mockImplementation((body) => plan({ ...body, options: { ...body.options, workLimit: 1 } }));
  onTestFinished(() => spy.mockRestore());
  const argv = ['examples/cluster/objects.json', '--steps', 'none'];
  expect(await screenOf(...argv)).toContain(`\n${advice}`);
  for (const limit of ['--work-limit=1000', '--time-limit=1m', '--gap=1%', '--strategy=heuristic'])
    expect(await screenOf(...argv, limit), limit).not.toContain('longer search');
});

test('of many added workloads, the screen names those that find no room', async () => {
  const manifest = (name: string, cpu: string) => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: {
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name } }, ...asking({ cpu }) },
    },
  });
  const seven = [...'abcdefg'].map((name) => manifest(name, '10m'));
  const add = (...more: object[]) => [file(list(big, small)), '--add', file(list(...seven, ...(more as [])))];
  expect(await screenOf(...add(manifest('huge', '9000')))).toContain(
    'The manifests have 8 workloads: 0 pods today → 8.\n  default/huge: no room for 1 pod',
  );
  expect(await screenOf(...add())).toMatch(
    /→ 7\.\n(.* is new.*\n){4} {2}3 more with -o wide\n.*\n {2}Checked against the scheduler's rules/,
  );
  const { out } = await restow('plan', ...add(), '-o', 'markdown');
  expect(out).toContain('What the manifests change (7)');
  expect(out).not.toMatch(/Why nodes stay|Warnings[^<]*<\/summary>[^<]*is new/);
});

test('-o wide says each warning and pending pod once', async () => {
  const waiting = pod('huge', undefined, { ...asking({ cpu: '500' }), status: { phase: 'Pending' } });
  const dump = file(list(big, small, deployment('cache', ['big'], scratch), waiting));
  const { text, err } = await restow('plan', dump, '-o', 'wide');
  for (const part of ['emptyDir data', 'no room for 1 pod', 'A bare number'])
    expect(`${text} ${err}`.split(part), part).toHaveLength(2);
});

test('the reserve is priced for the step that the report recommends', async () => {
  const names = ['a', 'b', 'c'];
  const dump = file(
    list(
      names.map((name) => priced(name, 1)),
      ...names.map((name) => statefulSet(name, [name])),
    ),
  );
  expect((await withReserve('plan', dump)).text).toContain(
    'The reserve costs 0 USD a month, and 730 with the step "Allow restarts"; --reserve none plans without it.',
  );
});

test('a risk holds every name that its message cuts', async () => {
  const names = ['first-long-workload', 'second-long-workload'];
  const { risks } = await report(
    file(list(big, small, ...names.map((name) => deployment(name, ['big'], scratch)))),
  );
  expect(risks?.at(-1)).toMatchObject({
    message: '2 pods lose their emptyDir data, as in a rollout: shop/first-long-workload and 1 more.',
    subjects: names.map((name) => `shop/${name}`),
  });
});
