import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { agentConfig } from '../../client/agent/config.ts';
import { Ledger } from '../../client/agent/ledger.ts';
import { publishedFigures, publishedReport } from '../../client/agent/published.ts';
import { reportMetrics } from '../../client/agent/report-metrics.ts';
import { agentStatus, statusText } from '../../client/agent/status.ts';
import { Journal } from '../../client/execute/journal/journal.ts';
import { reportOf, reportText } from '../../client/execute/status/report.ts';
import { metricsText } from '../../src/network/metrics-text.ts';
import { markdownReport } from '../../src/planning/report/markdown.ts';
import { MemoryKube } from '../client/memory-kube.ts';
// What the agents of 8dbd2fcd, cc1f0621, 90777d15, f82c0e83, 92f5bc2e, 31aedf03, 31323e74, cea6a80c and f38d2718 had stored as a run began, and their charts' values. Never regenerate these files.
import released from './agent-state.json' with { type: 'json' };
import evicting from './agent-state-4.json' with { type: 'json' };
import handingOver from './agent-state-5.json' with { type: 'json' };
import marking from './agent-state-6.json' with { type: 'json' };
import ruled from './agent-state-7.json' with { type: 'json' };
import of06 from './agent-state-8.json' with { type: 'json' };
import of07 from './agent-state-9.json' with { type: 'json' };
import of08 from './agent-state-10.json' with { type: 'json' };
import of09 from './agent-state-11.json' with { type: 'json' };
import evacuating from './agent-state-11-evacuation.json' with { type: 'json' };

const cluster = ({ configMaps }: { configMaps: object } = released) =>
  new MemoryKube(
    ...Object.entries(configMaps).map(([name, data]) => ({
      kind: 'ConfigMap',
      metadata: { name, namespace: 'restow-system' },
      data,
    })),
  ).kube;

test('a released journal opens and takes writes', async () => {
  const kube = cluster();
  await (await Journal.read(kube))?.write({ stage: 'leave' });
  const journal = (await Journal.read(kube)) as Journal;
  expect(journal.runSpec).toMatchObject({ approval: { drain: ['a'] }, terms: { soak: 60_000 } });
  expect(journal.underWay?.groups).toMatchObject([{ way: 'adopt', errands: [{ from: 'a' }] }]);
  expect(reportText(reportOf(journal, true, undefined), 0)).toMatch(/0 of 1 move done\n.*removing original/);
});

test('a released journal of an eviction opens with its restart limit', async () => {
  const kube = cluster(evicting);
  await (await Journal.read(kube))?.write({ stage: 'leave' });
  const journal = (await Journal.read(kube)) as Journal;
  expect(journal.runSpec).toMatchObject({ approval: { drain: ['a'] }, options: { restarts: 'replicated' } });
  expect(journal.underWay?.groups).toMatchObject([{ way: 'evict', errands: [{ name: 'db-0', from: 'a' }] }]);
  expect(reportText(reportOf(journal, true, undefined), 0)).toMatch(/0 of 1 move done/);
});

test('a released status and its back-offs are read', async () => {
  const kube = cluster(evicting);
  const { backOffs, last } = JSON.parse(evicting.configMaps['restow-agent'].ledger);
  expect(await new Ledger(kube).history()).toMatchObject({ backOffs, last });
  const status = await agentStatus(kube);
  expect(status && statusText(status, status.at)).toMatch(/automatic/);
});

test.each([handingOver, marking, ruled, of06, of07, of08, of09])(
  'released automatic run %# opens with the nodes that it is to hand over',
  async (state) => {
    const kube = cluster(state);
    await (await Journal.read(kube))?.write({ stage: 'leave' });
    const journal = (await Journal.read(kube)) as Journal;
    const { commission, slot } = state.configMaps['restow-run'];
    const unpacked = (text: string) => JSON.parse(gunzipSync(Buffer.from(text, 'base64')).toString());
    expect(journal.runSpec).toMatchObject(unpacked(commission));
    expect(journal.underWay).toMatchObject(unpacked(slot));
    expect(reportText(reportOf(journal, true, undefined), 0)).toMatch(/0 of \d moves? done/);
    expect((await new Ledger(kube).history()).removals).toContainEqual(
      expect.objectContaining({ name: 'a' }),
    );
  },
);

test('a released evacuation opens with the nodes that it must drain', async () => {
  const kube = cluster(evacuating);
  expect(await new Ledger(kube).order()).toMatchObject({ toDrain: ['a'] });
  expect((await Journal.read(kube))?.runSpec).toMatchObject({ approval: { required: ['a'] } });
});

const STATES = [released, evicting, handingOver, marking, ruled, of06, of07, of08, of09];

test.each(STATES)('released ledger %# keeps its order, cooldowns and bills', async (state) => {
  const ledger = new Ledger(cluster(state));
  const { order, movedAt, bills } = JSON.parse(state.configMaps['restow-agent'].ledger);
  expect(await ledger.order()).toEqual(order);
  await ledger.end();
  expect(await ledger.history()).toMatchObject({ movedAt, bills });
});

test.each(STATES)('released figures and report %# are served', async (state) => {
  const figures = await publishedFigures(cluster(state));
  expect(figures && metricsText(reportMetrics(figures, 0))).toContain('bill_per_hour{currency="USD"} 5\n');
  const report = await publishedReport(cluster(state));
  expect(report && markdownReport(report)).toContain('2,190');
});

test.each(STATES)(
  'the chart has every value of release %# with its default, and the agent takes them',
  ({ chartValues }) => {
    const values = readFileSync(join(import.meta.dirname, '../../charts/restow/values.yaml'), 'utf8');
    expect(parse(values)).toMatchObject(chartValues);
    const folder = mkdtempSync(join(tmpdir(), 'restow-released-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const policy = { ...chartValues.agent.config.policy, namespaces: ['*'], adopt: true };
    writeFileSync(join(folder, 'agent.json'), JSON.stringify({ mode: 'automatic', policy }));
    expect(agentConfig(join(folder, 'agent.json')).planning).toMatchObject({ cooldown: 3_600_000 });
  },
);
