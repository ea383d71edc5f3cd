import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { agentConfig } from '../../client/agent/config.ts';
import { Ledger } from '../../client/agent/ledger.ts';
import { publishedFigures, publishedReport } from '../../client/agent/published.ts';
import { reportMetrics } from '../../client/agent/report-metrics.ts';
import { Journal } from '../../client/execute/journal/journal.ts';
import { reportOf, reportText } from '../../client/execute/status/report.ts';
import { metricsText } from '../../src/network/metrics-text.ts';
import { markdownReport } from '../../src/planning/report/markdown.ts';
import { MemoryKube } from '../client/memory-kube.ts';
// What the agent of 8dbd2fcd had stored as a run began, and its chart's values. Never regenerate this file.
import released from './agent-state.json' with { type: 'json' };

const cluster = () =>
  new MemoryKube(
    ...Object.entries(released.configMaps).map(([name, data]) => ({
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

test('a released ledger keeps its order, cooldowns and bills', async () => {
  const ledger = new Ledger(cluster());
  const { order, movedAt, bills } = JSON.parse(released.configMaps['restow-agent'].ledger);
  expect(await ledger.order()).toEqual(order);
  await ledger.end();
  expect(await ledger.history()).toMatchObject({ movedAt, bills });
});

test('released figures and reports are served', async () => {
  const figures = await publishedFigures(cluster());
  expect(figures && metricsText(reportMetrics(figures, 0))).toContain('bill_per_hour{currency="USD"} 5\n');
  const report = await publishedReport(cluster());
  expect(report && markdownReport(report)).toContain('2,190');
});

test('the chart has every released value with its default, and the agent takes the released configuration', () => {
  const values = readFileSync(join(import.meta.dirname, '../../charts/restow/values.yaml'), 'utf8');
  expect(parse(values)).toMatchObject(released.chartValues);
  const folder = mkdtempSync(join(tmpdir(), 'restow-released-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const policy = { ...released.chartValues.agent.config.policy, namespaces: ['*'], adopt: true };
  writeFileSync(join(folder, 'agent.json'), JSON.stringify({ mode: 'automatic', policy }));
  expect(agentConfig(join(folder, 'agent.json')).planning).toMatchObject({ cooldown: 3_600_000 });
});
