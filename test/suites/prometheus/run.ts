/**
 * `npm run suite -- prometheus`: a real Prometheus holds the counters of the social network, made so that the truth is known, and
 * call graphs are made of what it answers. Usage histories and the metrics and alerts of the agent are checked, too. It needs the Debian package prometheus, or the paths of its programs in PROMETHEUS
 * and PROMTOOL, and jq.
 */

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { callGraphCommand } from '../../../client/commands/tools/call-graph.ts';
import { healthFailure } from '../../../client/execute/gates/health.ts';
import { textTable } from '../../../client/terminal/text-table.ts';
import { freePort, startDevServer } from '../../../scripts/dev-server.ts';
import type { CallGraph } from '../../../src/network/call-graph.ts';
import { checkAgent } from './agent.ts';
import { checkAggregates, pingHistory } from './aggregates.ts';
import { END, openMetrics, TOLD } from './history.ts';
import { PROMTOOL, startPrometheus } from './server.ts';
import { checkSetups } from './setups.ts';
import { checkTraffic, trafficHistory } from './traffic.ts';
import { checkUsage, usageHistory } from './usage.ts';

const folder = mkdtempSync(join(tmpdir(), 'restow-prometheus-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
const at = (name: string) => join(folder, name);

const now = Math.floor(Date.now() / 1000);
const { url, stop } = await startPrometheus(at('store'), [
  pingHistory() + openMetrics(),
  usageHistory(now),
  trafficHistory(now),
]);

const results = await checkAgent(PROMTOOL, folder);
try {
  const graph: CallGraph = JSON.parse(await print('json'));
  const edges = new Map(graph.edges.map((edge) => [`${edge.from} ${edge.to}`, edge]));
  const rows = TOLD.map(({ from, to, asked, answered, fate }) => {
    const edge = edges.get(`${key(from)} ${key(to)}`);
    const truth = (asked + answered) / 2;
    const stress = Number(edge?.stress);
    const hidden = Number(edge?.restarts?.hidden ?? 0);
    const isExact = fate === 'steady' || fate === 'gaps';
    const isRight = isExact
      ? stress === Math.round(truth) && edge?.restarts === undefined
      : stress <= Math.round(truth) && truth <= stress + hidden + 0.5 && hidden < truth / 10;
    results.push([`${from} -> ${to}`, isRight]);
    return [isRight ? 'ok' : 'FAILED', from, to, fate, String(truth), String(edge?.stress), String(hidden)];
  });
  console.log(textTable([['', 'from', 'to', 'counters', 'truth', 'stress', 'hidden'], ...rows]).join('\n'));
  results.push(['there is no other edge', graph.edges.length === TOLD.length]);
  results.push(...(await checkAggregates(url, graph)));
  results.push(...(await checkUsage(url, at('dump.json'))));
  results.push(...(await checkTraffic(url, at('traffic.json'))));
  results.push(...(await checkSetups(at('setups'))));
  const known = TOLD.filter(({ from }) => from !== 'unknown');
  results.push(['what is known goes into a snapshot', graph.calls.length === known.length]);
  results.push(['there is a picture', (await print('svg')).includes('>compose-post-service</text>')]);
  results.push(['a run asks whether all is well', await answersHealth()]);
  results.push(['the lines of docs/guides/policies.md lead to a plan', await followDocs()]);
} finally {
  stop();
}
for (const [name, isGood] of results) if (!isGood) console.log(`FAILED ${name}`);
const failed = results.filter(([, isGood]) => !isGood).length;
console.log(`${results.length - failed} passed, ${failed} failed`);
process.exitCode = failed > 0 ? 1 : 0;

function key(name: string): string {
  return name === 'unknown' ? name : `social-network/${name}`;
}

async function print(what: string): Promise<string> {
  const { stdout, stderr, exitCode } = await callGraphCommand(
    ['--prometheus', url, '--at', String(END), '--print', what],
    () => '',
    async (address) => (await fetch(address)).text(),
  );
  if (exitCode !== 0) throw new Error(stderr);
  return stdout;
}

/** As `kubectl restow apply --health-query` does. */
async function answersHealth(): Promise<boolean> {
  const asked = ['vector(1) < bool 2', 'vector(3) < bool 2', 'none_such', 'no query'];
  const [well, ill, missing, wrong] = await Promise.all(
    asked.map((query) => healthFailure({ healthQuery: { prometheus: url, query } }, {})),
  );
  const reasons = [ill?.endsWith(' is 0'), missing?.includes('no data'), wrong?.includes('parse error')];
  return well === undefined && reasons.every(Boolean);
}

/** Runs the guide's shell commands, changing only ports and time, and plans with their output. */
async function followDocs(): Promise<boolean> {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/guides/policies.md'), 'utf8');
  const marked = page.matchAll(/suite -- prometheus covers it -->\n\n```sh\n(.*?)^```$/gms);
  const blocks = [...marked].map(([, lines]) => lines);
  const names = new Set(TOLD.flatMap(({ from, to }) => [from, to]).filter((name) => name !== 'unknown'));
  const workloads = [...names, 'silent'].map((name) => ({
    ...{ namespace: 'social-network', name, requests: { cpu: '100m' } },
    replicas: { [`n${name.length % 3}`]: 1 },
  }));
  const nodes = [0, 1, 2].map((n) => ({ name: `n${n}`, pricePerHour: n + 1, allocatable: { cpu: 4 } }));
  writeFileSync(at('request.json'), JSON.stringify({ snapshot: { nodes, workloads } }));
  const restow = await startDevServer({ port: await freePort(), state: at('state') });
  try {
    const lines = blocks
      .join('')
      .replaceAll('localhost:9090', url)
      .replaceAll('localhost:8787', restow.url)
      .replaceAll('$(date +%s)', String(END));
    // This server asks for no key.
    const env = { ...process.env, RESTOW_API_KEY: 'unused' };
    await promisify(execFile)('bash', ['-euo', 'pipefail', '-c', lines], { cwd: folder, env });
    const body = readFileSync(at('with-calls.json'), 'utf8');
    const headers = { 'Content-Type': 'application/json' };
    const answer = await fetch(`${restow.url}/v1/plans`, { method: 'POST', headers, body });
    const calls = JSON.parse(body).snapshot.calls.length;
    const isDrawn = readFileSync(at('graph.svg'), 'utf8').startsWith('<svg');
    return answer.ok && calls === TOLD.length - 2 && isDrawn;
  } finally {
    await restow.stop();
  }
}
