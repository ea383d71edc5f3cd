import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { marked } from 'marked';
import { expect, test } from 'vitest';
import { resourceUnits } from '../../../../src/model/quantity.ts';
import { DATA_MARKER, htmlReport } from '../../../../src/planning/report/html.ts';
import { markdownReport } from '../../../../src/planning/report/markdown.ts';
import { reportOn } from '../../../../src/planning/report/report.ts';
import { loadAt, total } from '../../../../web/src/plan/load.ts';
import { planCommand } from '../../client/plan-command.ts';

const example = (path) => JSON.parse(readFileSync(`examples/${path}.json`, 'utf8'));
const hand = () =>
  reportOn({ request: { snapshot: example('hand/snapshot'), options: {} }, plan: example('hand/plan') });

async function run(input, format, ...flags) {
  const { stdout, stderr, exitCode } = await planCommand(
    ['file', '-o', format, '--work-limit', '300000', ...flags],
    () => JSON.stringify(input),
  );
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

const dataOf = (html) => JSON.parse(/id="report">(.*?)<\/script>/.exec(html)[1]);

test.each(['boutique/snapshot', 'cluster/objects'])(
  "the bars of %s agree with the checker's peaks and placement",
  async (name) => {
    const { plan, nodes } = dataOf(await run(example(name), 'html'));
    expect(plan.slots.length).toBeGreaterThan(0);
    expect(plan.slots).toEqual(JSON.parse(await run(example(name), 'json')).slots);
    for (const [i, { peakUse }] of plan.slots.entries())
      for (const resource of ['cpu', 'memory'] as const) {
        const peak = peakUse.find((use) => use.resource === resource);
        const load = loadAt(
          nodes.find((node) => node.name === peak.node),
          i + 1,
        );
        expect(total(load, resource)).toBe(Number(resourceUnits(resource, peak.used)));
      }
    for (const node of nodes)
      expect(loadAt(node, plan.slots.length + 1).pods.running).toBe(
        plan.placement.reduce((sum, each) => sum + (each.nodes[node.name] ?? 0), 0),
      );
  },
);

test('Markdown states estimates, warnings and pins', async () => {
  expect(await run(example('cluster/objects'), 'markdown')).toMatch(
    /^## Save about .*Prices are estimated.*Nodes to remove.*Blockers.*--allow-recreate/s,
  );
});

test('a node without a price withholds the percentage', async () => {
  const snapshot = example('hand/snapshot');
  delete snapshot.nodes[2].pricePerHour;
  expect(await run(snapshot, 'markdown')).toMatch(/^## [^%\n]*\n.*No price for 1 node/s);
});

test('a drain onto a new, more expensive node is an extra cost', async () => {
  const request = {
    snapshot: {
      nodes: [{ name: 'a', pricePerHour: 1, allocatable: { cpu: 2 } }],
      workloads: [{ name: 'w', requests: { cpu: 1 }, replicas: { a: 1 } }],
    },
    options: {
      drain: { nodes: ['a'] },
      openable: [{ name: 'big', count: 3, pricePerHour: 2, allocatable: { cpu: 4 } }],
    },
  };
  expect(await run(request, 'markdown')).toMatch(
    /Pay 730 USD a month more.*\| Cluster \| 1 \| 1 \| 50 % → 25 % .*Nodes to add \(1\)/s,
  );
  expect(await run(request, 'table')).toContain('Pay 730 USD a month more to drain a');
});

test('--explain adds the reasons', async () => {
  expect(await run(example('hand/snapshot'), 'markdown', '--explain')).toMatch(
    /Why nodes stay.*cannot move/s,
  );
});

test('no text changes the structure of a report', async () => {
  const withText = (text) => {
    const report = hand();
    Object.assign(report.nodes[0], { name: text, zone: text, group: text, instanceType: text });
    Object.assign(report.nodes[1], { reason: text });
    Object.assign(report.cluster.groups[0], { group: text });
    Object.assign(report.blockers[0], { workloads: [text] });
    Object.assign(report.moves[0], { replica: text, reason: text });
    report.byLocation = Array(2).fill({ ...report.byLocation[0], location: text });
    return { ...report, warnings: [{ code: 'input', subject: text, message: text }] };
  };
  const structure = (text) =>
    marked.parse(markdownReport(withText(text)), { async: false }).replace(/<code>[^<]*<\/code>/g, '<code/>');
  const plain = structure('a');
  const unit = fc.constantFrom(
    '`',
    '```',
    '|',
    '\\',
    '\n\n',
    '\r',
    ' ',
    '</script>',
    '</details>',
    '<!--',
    '[a](b)',
    '**',
    '@all',
    '$&',
    '\u2028',
    'é',
  );
  await fc.assert(
    fc.property(fc.string({ unit, minLength: 1 }), (text) => {
      expect(structure(text)).toBe(plain);
      const html = htmlReport(DATA_MARKER, withText(text));
      expect(html.match(/</g)).toHaveLength(2);
      expect(dataOf(html).nodes[0].group).toBe(text);
    }),
    { seed: 1, numRuns: 300 },
  );
});

test('a large plan fits a GitHub comment and says what it omits', () => {
  const report = hand();
  report.moves = Array(20_001).fill(report.moves[0]);
  report.byLocation = Array(500).fill(report.byLocation[0]);
  report.nodes = ['removed', 'added', 'kept'].flatMap((outcome) =>
    Array(2_000).fill({ ...report.nodes[0], outcome }),
  );
  const many = Array.from({ length: 500 }, (_, i) => ({ message: `${i}${'x'.repeat(100)}` }));
  Object.assign(report.plan, { violations: many, unmet: many, inherited: many });
  Object.assign(report, { warnings: many, blockers: Array(500).fill(report.blockers[0]) });
  report.cluster.groups = Array(500).fill(report.cluster.groups[0]);
  const text = markdownReport(report);
  expect(text.length).toBeLessThan(65_536);
  expect(text).toMatch(/Moves \(20001\).*And \d+ more/s);
});
