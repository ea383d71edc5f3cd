/** Each monitoring set-up gives its true calls, or a warning whose remedy does. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { collectedFrom } from '../../../client/cluster/collect.ts';
import { ownSelector } from '../../../client/cluster/own-selector.ts';
import { measuredCalls } from '../../../client/cluster/traffic.ts';
import { usageHistory } from '../../../client/cluster/usage.ts';
import { callGraphCommand } from '../../../client/commands/tools/call-graph.ts';
import { run } from '../../../client/run.ts';
import { readCallGraphRequest } from '../../../src/api/network/call-graph-request.ts';
import { Plan } from '../../../src/model/plan.ts';
import type { SnapshotCall } from '../../../src/network/call-graph.ts';
import { deployment, list, node, pod } from '../../unit/kubernetes/objects.ts';
import { imitateGoogle, refusingRelay } from './relay.ts';
import { startPrometheus } from './server.ts';
import { type Setup, setupHistory } from './setup-series.ts';

/** The stress of each call, or null if it is unknown. */
type Truth = Record<string, number | null>;
type Reader = (url: string, selector: string) => Promise<{ calls: SnapshotCall[]; said: string }>;
type Check = [name: string, check: () => Promise<void>];

const PRODUCTION = collectedFrom([node('prod-1'), pod('web-0', 'prod-1')]);
const ONE: Truth = { 'web api': 1e6 };
const LEGS: Truth = { 'web waypoint': 3e6, 'waypoint api': 3e6, 'web api': 0 };
const SIDECARS: Truth = { ...ONE, 'api db': 2e6, 'web cart': 10 };
const TRUTHS: [Setup, Truth, warning?: RegExp][] = [
  ['sidecars', SIDECARS],
  ['ambient', LEGS],
  ['ambientPair', LEGS],
  ['waypointOnly', ONE],
  ['waypointBesideIdleTcp', { ...ONE, 'cron api': 0 }],
  [
    'noSizes',
    { 'api web': 10, 'web api': null, 'web cart': null, 'web mail': null },
    /3 calls is unknown.*istio_request_bytes_sum/,
  ],
  ['shardedPair', { 'web api': 2e6 }],
  ['serverDown', ONE],
  ['serverReplaced', ONE],
  ['ownReplicaLabel', { 'web api': 2e6 }],
  ['steadySum', ONE],
  ['eachPod', ONE],
];

const textAt = async (url: URL | string): Promise<string> => (await fetch(url)).text();
const only = (setup: Setup): string => `setup="${setup}"`;
const refusing = (url: string, pattern: RegExp): Promise<string> =>
  refusingRelay(url, ({ query }) => pattern.test(query));

const forPlan: Reader = async (url, given) => {
  const said: string[] = [];
  const selector = await ownSelector(url, given, PRODUCTION);
  const calls = await measuredCalls(url, { selector }, (text) => said.push(text));
  return { calls, said: said.join('\n') };
};

const forGraph: Reader = async (url, selector) => {
  const argv = ['--prometheus', url, '--usage-selector', selector, '--window', '6h', '--print', 'calls'];
  const { exitCode, stdout, stderr } = await callGraphCommand(argv, () => '', textAt);
  assert.equal(exitCode, 0, stderr);
  return { calls: JSON.parse(stdout), said: (stderr.match(/^Warning.*/gm) ?? []).join('\n') };
};

/** Stress must be within 5 % of the truth. */
function assertReads({ calls, said }: Awaited<ReturnType<Reader>>, truth: Truth, warning = /^$/): void {
  const found = calls.map(({ from, to, stress }) => {
    const key = `${from} ${to}`.replaceAll('shop/', '');
    const isNear = Math.abs(Number(stress) / Number(truth[key]) - 1) < 0.05;
    return [key, isNear ? truth[key] : stress === undefined ? null : Number(stress)];
  });
  assert.deepEqual(Object.fromEntries(found), truth);
  assert.match(said, warning);
}

function refusalOf(reading: Promise<unknown>): Promise<string> {
  return reading.then(
    () => assert.fail('the series were read'),
    (error: Error) => error.message,
  );
}

function readerChecks(url: string, name: string, read: Reader): Check[] {
  return [
    ...TRUTHS.map(
      ([setup, truth, warning]): Check => [
        `${name} reads ${setup}`,
        async () => assertReads(await read(url, only(setup)), truth, warning),
      ],
    ),
    ...(['sharedStore', 'sharedMesh'] as const).map(
      (setup): Check => [
        `${name} names the clusters of ${setup}, and its remedy works`,
        async () => {
          const said = await refusalOf(read(url, only(setup)));
          const [, remedy] =
            /2 clusters \(east, west\).* add '(.+)' to --usage-selector/.exec(said) ?? assert.fail(said);
          assertReads(await read(url, `${only(setup)},${remedy.replaceAll('NAME', 'east')}`), ONE);
        },
      ],
    ),
    [
      `${name} refuses summed counters`,
      async () =>
        assert.match(await refusalOf(read(url, only('summed'))), /far too high.*each pod's counters/),
    ],
    [
      `${name} keeps the bytes if the other queries fail`,
      async () => {
        const strict = await refusing(url, /^group by/);
        assertReads(
          await read(strict, only('sidecars')),
          SIDECARS,
          /^.*istio_requests_total cannot be read.*$/,
        );
      },
    ],
  ];
}

/** Mimir and Thanos can limit the time that a query spans. */
async function checkLimitedStore(url: string): Promise<void> {
  const strict = await refusingRelay(url, ({ query }) =>
    query.matchAll(/(?:\[|offset )(\d+)s/g).some(([, seconds]) => Number(seconds) > 2 * 86_400),
  );
  for (const [setup, truth] of TRUTHS) assertReads(await forPlan(strict, only(setup)), truth, /shorter time/);
  // This waypoint ran for a quarter of the last day.
  const former = { 'web waypoint': 250_000, 'waypoint api': 250_000, 'web api': 0 };
  assertReads(await forPlan(strict, only('formerWaypoint')), former, /shorter time/);
  assert.match(await refusalOf(forPlan(strict, only('summed'))), /far too high/);
}

async function checkRoute(url: string): Promise<void> {
  for (const [setup, truth] of TRUTHS) {
    const query = new URLSearchParams({ query: `{__name__=~"istio_.+",${only(setup)}}[10m]` });
    const graph = readCallGraphRequest({
      counters: [JSON.parse(await textAt(`${url}/api/v1/query?${query}`))],
    });
    assert.ok('calls' in graph);
    assertReads({ calls: graph.calls, said: '' }, truth);
  }
}

/** `web` and `api` share a zone, and only the other zone has room for `web`. */
async function checkKeepLatency(url: string, dump: string): Promise<void> {
  const nodes = ['a1', 'a2', 'b1'].map((name) =>
    node(name, { cpu: '4' }, { labels: { 'topology.kubernetes.io/zone': name[0] } }),
  );
  const app = (name: string, host: string, cpu: string, more = {}) =>
    deployment(name, [host], { spec: { containers: [{ name, resources: { requests: { cpu } } }], ...more } });
  const resident = app('resident', 'b1', '1500m', { nodeSelector: { 'topology.kubernetes.io/zone': 'b' } });
  writeFileSync(dump, JSON.stringify(list(...nodes, app('api', 'a1', '3'), app('web', 'a2', '2'), resident)));
  for (const [selector, moves] of [
    ['setup="none"', 1],
    [only('ambient'), 0],
    [only('noSizes'), 0],
  ] as const) {
    const out: string[] = [];
    const flags = `--keep-latency --zone-latency 2500 --reserve none --json --prometheus ${url} --usage-selector ${selector}`;
    await run(['plan', dump, ...flags.split(' ')], {
      out: (text) => out.push(text),
      say: () => {},
      confirm: async () => false,
      env: {},
    });
    assert.equal(Plan.parse(JSON.parse(out.join(''))).objective.moves, moves, selector);
  }
}

async function checkFailedTraffic(url: string): Promise<void> {
  const strict = await refusing(url, /istio_/);
  await assert.rejects(forPlan(strict, only('sharedStore')), /2 clusters/);
}

async function checkUsageAlone(prometheus: string): Promise<void> {
  const settings = { prometheus, selector: only('unnamedStore') };
  await assert.rejects(
    usageHistory(
      settings,
      () => PRODUCTION,
      () => {},
    ),
    /lacks \(load-1\), and no label tells them apart/,
  );
}

export async function checkSetups(folder: string): Promise<[string, boolean][]> {
  const { url, stop } = await startPrometheus(folder, [setupHistory(Math.floor(Date.now() / 1000))]);
  const checks: Check[] = [
    ...readerChecks(url, 'plan', forPlan),
    ...readerChecks(url, 'call-graph', forGraph),
    ['the route for call graphs agrees', () => checkRoute(url)],
    [
      'recent rates count each byte once',
      async () => {
        const strict = await imitateGoogle(await refusing(url, /increase\(istio/));
        assertReads(await forPlan(strict, only('ambientPair')), LEGS, /only 10 minutes/);
      },
    ],
    ['a store that refuses long queries gives the same calls and warnings', () => checkLimitedStore(url)],
    [
      'instant queries find a running waypoint',
      async () => {
        const strict = await refusing(url, /^group by \(\) \(last_over_time/);
        assertReads(await forPlan(strict, only('ambient')), LEGS);
      },
    ],
    ['a call without bytes keeps its latency', () => checkKeepLatency(url, join(folder, 'dump.json'))],
    ['several clusters are named although traffic cannot be read', () => checkFailedTraffic(url)],
    ['a usage history with another, unlabelled cluster is refused', () => checkUsageAlone(url)],
    [
      "a plan selects its cluster's series by any label",
      async () => assertReads(await forPlan(url, only('namedStore')), ONE),
    ],
  ];
  const results: [string, boolean][] = [];
  for (const [name, check] of checks) {
    const error = await check().catch((thrown: Error) => thrown);
    if (error) console.log(name, error);
    results.push([name, !error]);
  }
  stop();
  return results;
}
