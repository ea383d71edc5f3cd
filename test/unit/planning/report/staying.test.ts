import { expect, test } from 'vitest';
import { stayingText } from '../../../../src/planning/report/staying.ts';
import { harness } from '../../client/commands/harness.ts';
import { machine, ZONE } from '../../kubernetes/machines.ts';
import { deployment, list, statefulSet } from '../../kubernetes/objects.ts';

const { file, restow, report } = harness();
const hosts = ['a', 'b', 'c'].flatMap((zone) => [1, 2, 3, 4].map((i) => `${zone}${i}`));
const asking = (cpu, more = {}) => ({
  spec: { containers: [{ name: 'main', resources: { requests: { cpu } } }], ...more },
});
const nodes = hosts.map((name) =>
  machine(name, 'm5.xlarge', { [ZONE]: `us-east-1${name[0]}`, 'topology.kubernetes.io/region': 'us-east-1' }),
);
const cluster = (cpu, ...more) =>
  file(list(nodes, deployment('web', hosts, asking(cpu)), deployment('api', hosts, asking(cpu)), ...more));
const SHORT = ['--work-limit', '20000'];
const NO_STEPS = ['--steps', 'none', ...SHORT];

test.each([
  [[], "Why 8 nodes stay: the pods fill 5, and the room for a zone's loss keeps 3 more"],
  [
    ['--reserve', 'no-zone-loss'],
    "Why 6 nodes stay: the pods fill 5, and the room for a node's loss keeps 1 more",
  ],
  [['--reserve', 'none'], 'Why 5 nodes stay: the pods fill them'],
  [['--evacuate', 'a1'], ''],
])('with %j, the line on the nodes that stay is "%s"', async (flags, text) => {
  expect(stayingText(await report(cluster('780m'), ...NO_STEPS, ...flags))).toBe(text);
});

test('where pins keep more nodes than the pods and the reserve need, the line names them', async () => {
  const found = await report(cluster('300m', statefulSet('db', hosts)), ...NO_STEPS);
  expect(stayingText(found)).toMatch(
    /^Why 12 nodes stay: the pods fill \d, but pods that cannot move keep 12$/,
  );
});

test('the line is on the screen of a saved plan, and a report adds the price of the room', async () => {
  const dump = cluster('780m');
  expect((await restow('plan', dump, ...SHORT, '--out', file({}))).text).toContain('Why 8 nodes stay');
  const { facts } = await report(dump, ...SHORT, '--steps', 'zone-room');
  expect(facts.join(' ')).toContain('keeps 3 more. That room costs 280 USD a month; --reserve no-zone-loss');
});

test("while a zone's room is short, the screen names flags that rent it", async () => {
  const dump = cluster('1500m');
  const [, flags] = /To rent the room for a zone's loss, add ([^.]+)\./.exec(
    (await restow('plan', dump, ...NO_STEPS)).text,
  );
  const rented = await report(dump, ...NO_STEPS, ...flags.split(' '));
  expect(rented.resilience.outages[0]).toMatchObject({ level: 'zone', after: [] });
});

test('pods of negative priority are named with their flag, while a plan keeps room for an outage', async () => {
  const dump = cluster('500m', deployment('pause', ['a1', 'b1', 'c1'], asking('2500m', { priority: -10 })));
  const names = async (...flags) =>
    (await restow('plan', dump, ...NO_STEPS, ...flags)).text.includes('use --ignore-priority-below 0');
  expect([
    await names(),
    await names('--ignore-priority-below', '0'),
    await names('--reserve', 'no-zone-loss'),
  ]).toEqual([true, false, false]);
});

test('a drained node that must stay is named with its reason', async () => {
  const { out } = await restow('plan', cluster('500m'), '--drain', 'a1,a2', '--keep', 'a1', ...NO_STEPS);
  expect(out).toContain('The plan does not remove a1, because the option keep lists it.');
});
