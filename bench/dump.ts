/** `npm run bench:dump [-- PODS…]`: time and memory of `restow snapshot` for large dumps. */
import { spawnSync } from 'node:child_process';
import { createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { budget, deployment, node } from '../test/kubernetes/objects.ts';

const PODS_PER_NODE = 30;
const REPLICAS = 10;
const times = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));

/** A Deployment with a budget, zone spread, and pods of 6 KB. */
function application(index: number, nodes: number): object[] {
  const [name, namespace] = [`app${index}`, `team-${index % 3}`];
  const env = times(30, (i) => ({ name: `SETTING_${i}`, value: `https://service-${index + i}.example.com` }));
  const selector = { matchLabels: { app: name } };
  const resources = {
    requests: { cpu: `${50 + (index % 8) * 25}m`, memory: '256Mi' },
    limits: { memory: '1Gi' },
  };
  const fieldsV1 = Object.fromEntries(
    env.map((each) => [`k:{"name":"${each.name}"}`, { '.': {}, 'f:name': {}, 'f:value': {} }]),
  );
  const image = `registry.example.com/${name}@sha256:${'0123456789abcdef'.repeat(4)}`;
  const objects = deployment(
    name,
    times(REPLICAS, (i) => `node-${(index * REPLICAS + i) % nodes}`),
    {
      namespace,
      metadata: { managedFields: [{ manager: 'kube-controller-manager', fieldsV1 }] },
      spec: {
        containers: [{ name: 'main', image, env, resources, ports: [{ containerPort: 8080 }] }],
        volumes: [{ name: 'config', configMap: { name } }],
        tolerations: ['not-ready', 'unreachable'].map((key) => ({
          key: `node.kubernetes.io/${key}`,
          operator: 'Exists',
          effect: 'NoExecute',
        })),
        topologySpreadConstraints: [
          {
            maxSkew: 1,
            topologyKey: 'topology.kubernetes.io/zone',
            whenUnsatisfiable: 'DoNotSchedule',
            labelSelector: selector,
          },
        ],
      },
      status: {
        conditions: [
          'PodReadyToStartContainers',
          'Initialized',
          'Ready',
          'ContainersReady',
          'PodScheduled',
        ].map((type) => ({
          type,
          status: 'True',
          lastProbeTime: null,
          lastTransitionTime: '2026-01-01T00:00:00Z',
        })),
        containerStatuses: [{ name: 'main', image, imageID: image, ready: true, resources }],
      },
    },
  );
  return [...objects, budget(name, { maxUnavailable: 1, selector }, namespace)];
}

function* dump(pods: number): Generator<string> {
  const nodes = times(pods / PODS_PER_NODE, (i) =>
    node(`node-${i}`, { cpu: '8' }, { labels: { 'topology.kubernetes.io/zone': `z${i % 3}` } }),
  );
  yield `{"apiVersion":"v1","items":${JSON.stringify(nodes).slice(0, -1)}`;
  for (let i = 0; i < pods / REPLICAS; i++)
    yield `,\n${JSON.stringify(application(i, nodes.length)).slice(1, -1)}`;
  yield '],"kind":"List"}';
}

const REPORT =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))';
const folder = mkdtempSync(join(tmpdir(), 'restow-dump-'));
console.log('| Nodes | Pods | Dump (MB) | CPU (s) | Wall (s) | Peak RSS (MB) |\n|---|---|---|---|---|---|');
try {
  for (const pods of process.argv.length > 2 ? process.argv.slice(2).map(Number) : [30_000, 150_000]) {
    const file = join(folder, 'dump.json');
    await pipeline(dump(pods), createWriteStream(file));
    const started = performance.now();
    const args = [
      '--import',
      REPORT,
      join(import.meta.dirname, '../bin/restow.js'),
      'snapshot',
      file,
      '-o',
      'json',
    ];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, {
      encoding: 'utf8',
      maxBuffer: 2 ** 29,
    });
    const wall = (performance.now() - started) / 1000;
    if (status !== 0 || stdout.match(/"node":/g)?.length !== pods)
      throw new Error(`the snapshot is incomplete: ${stderr}`);
    const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr.slice(stderr.lastIndexOf('{')));
    const figures = [
      statSync(file).size / 1e6,
      (userCPUTime + systemCPUTime) / 1e6,
      wall,
      (maxRSS * 1024) / 1e6,
    ];
    console.log(`| ${[pods / PODS_PER_NODE, pods, ...figures.map((each) => each.toFixed(1))].join(' | ')} |`);
  }
} finally {
  rmSync(folder, { recursive: true });
}
