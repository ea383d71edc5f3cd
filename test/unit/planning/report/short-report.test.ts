import { expect, test } from 'vitest';
import { toSnapshot, report as wholeReport } from '../../../../client/library.ts';
import { embedded } from '../../../../client/planner/embedded.ts';
import { StepsTable } from '../../../../client/terminal/steps-table.ts';
import { readBaseRequest } from '../../../../src/model/read-request.ts';
import { markdownReport } from '../../../../src/planning/report/markdown.ts';
import { reportOn } from '../../../../src/planning/report/report.ts';
import { shortReport } from '../../../../src/planning/report/short-report.ts';
import { machine, ZONE } from '../../kubernetes/machines.ts';
import { deployment, list, pod, statefulSet } from '../../kubernetes/objects.ts';

const hosts = ['a', 'b', 'c'].flatMap((zone) => [1, 2, 3].map((i) => `${zone}${i}`));
const asking = (cpu) => ({ spec: { containers: [{ name: 'main', resources: { requests: { cpu } } }] } });
const labelsOf = (name) => ({ [ZONE]: `us-east-1${name[0]}`, 'topology.kubernetes.io/region': 'us-east-1' });
const cluster = (...more) =>
  list(
    hosts.map((name) =>
      machine(name, 'm5.xlarge', labelsOf(name), {}, { providerID: `aws:///us-east-1${name[0]}/i-${name}` }),
    ),
    deployment('web', hosts, asking('800m')),
    deployment('api', hosts, asking('800m')),
    statefulSet('db', ['a1']),
    ...more,
  );
const OPTIONS = { workLimit: 30_000 };
const BRIEF = { workLimit: 5_000 };

async function screenOf(objects, options = OPTIONS) {
  const { snapshot } = toSnapshot(objects, { estimatePrices: true });
  const request = readBaseRequest({ snapshot, options });
  const first = { request, plan: await embedded.plan(request) };
  const asked = [];
  const report = await shortReport(first, reportOn(first), (each) => {
    asked.push(each.options);
    return embedded.plan(each);
  });
  return { asked, report, lines: new StepsTable(report, 200).end(report) };
}

test("three searches price types, spot nodes and the zone's room, and a line names the other steps", async () => {
  const { asked, report, lines } = await screenOf(cluster());
  expect(asked).toHaveLength(3);
  expect(report.steps.map(({ id }) => id)).toEqual(['consolidate', 'instance-types', 'spot', 'zone-room']);
  expect(lines.map((line) => line.trim())).toContain('--catalog --types-per-group 1 --spot');
  expect(lines.at(-1)).toMatch(/^Not priced here: --allow-recreate, --arm.*-o wide/);
});

test('the remedy for a pending pod takes one of the three', async () => {
  const waiting = ['3', '3500m', '3500m', '3500m', '3500m', '3500m'].map((cpu, i) =>
    pod(`large-${i}`, undefined, { ...asking(cpu), status: { phase: 'Pending' } }),
  );
  const { asked } = await screenOf(cluster(waiting), BRIEF);
  expect(asked.map(({ makeRoom = false }) => makeRoom)).toEqual([true, false, false]);
});

test('the Markdown begins with the bill and the room, and lists only the steps that save', async () => {
  const report = await wholeReport(cluster(), BRIEF);
  const [, first, ...rest] = markdownReport(report).split('\n\n');
  expect(first).toMatch(
    /^The bill is [\d,.]+ → [\d,.]+ USD a month, without traffic\. .*room to lose any zone/,
  );
  expect(first).not.toContain('Checked');
  const rows = rest
    .find((block) => block.startsWith('| Step |'))
    .split('\n')
    .slice(2);
  expect(rows).toHaveLength(report.steps.filter(({ status }) => status === 'saves').length);
  expect(rows.length).toBeLessThan(report.steps.length);
});
