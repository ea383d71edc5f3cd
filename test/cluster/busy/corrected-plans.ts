/** The command and the agent of 0.6 get plans whose results 0.7 has corrected. The changelog names their refusals. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../scripts/dev-server.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { latencyPairs, placesOf, ZONE } from '../../generate/zoned-regions.ts';
import { checkOut } from '../../released/checkout.ts';
import { RELEASE_COMMITS } from '../../released/releases.ts';
import { Service, type ShownPlan } from '../agent/service.ts';
import { runClient } from '../client.ts';
import { isReady } from '../pods.ts';
import { RunningProgram } from '../programs.ts';
import { until } from '../scene.ts';
import { APPS, type Driver, type Scenario } from './scenario.ts';

interface Corrected extends Pick<Scenario, 'customize'> {
  readonly snapshot: Snapshot;
  readonly options: object;
  prepare?(user: Driver): Promise<unknown>;
  /** What `check` says. */
  readonly checked: RegExp;
  /** Whether no pod may move. Otherwise the plan must empty its node, after a repair if needed. */
  readonly isRefused?: boolean;
}

/** Each node is more expensive than the one before it, and its name starts with its zone. */
function scene(nodes: string, workloads: Record<string, [node: string, cpu: string]>): Snapshot {
  return {
    nodes: nodes.split(' ').map((name, i) => ({
      name,
      location: name.slice(0, 3),
      pricePerHour: `${i + 1}`,
      allocatable: { cpu: '4', memory: '16Gi' },
    })),
    workloads: Object.entries(workloads).map(([name, [node, cpu]]) => ({
      name,
      requests: { cpu },
      replicas: { [node]: 1 },
    })),
  };
}

function held(cpu: string, checked: RegExp): Corrected {
  return {
    snapshot: {
      ...scene('r0a-1 r0b-1 r1a-1 r0a-2', {
        web: ['r0a-2', cpu],
        api: ['r0a-1', cpu],
        r0b: ['r0b-1', '100m'],
        r1a: ['r1a-1', '100m'],
      }),
      calls: [{ from: 'web', to: 'api', maxLatencyMicroseconds: 5000, stress: '1M' }],
      latency: { pairs: latencyPairs(placesOf(2, 2).slice(0, 3)) },
    },
    checked,
    options: { holdLocations: true, communicationPrice: '0.002' },
    customize({ template }, name) {
      if (name.startsWith('r')) template.spec['nodeSelector'] = { [ZONE]: name };
    },
  };
}

const CORRECTED: Record<string, Corrected> = {
  'the restart of an only writer': {
    snapshot: scene('r0a-1 r0a-2', { web: ['r0a-2', '1'] }),
    options: { allowRecreate: true, reserve: 'none' },
    customize({ template: { spec } }) {
      spec['volumes'] = [{ name: 'data', nfs: { server: 'nas', path: '/' } }];
      Object.assign((spec['containers'] as object[])[0], {
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
      });
    },
    checked: /moves by recreate, but the mode of its workload is surge/,
    isRefused: true,
  },
  'fewer nodes under an ingress': {
    snapshot: scene('r0a-1 r0a-2 r0a-3 r0b-1', { web: ['r0a-3', '1'] }),
    options: { reserve: 'none' },
    async prepare(user) {
      const labels = { app: 'ingress' };
      const containers = [{ name: 'main', image: 'ingress', ports: [{ containerPort: 80, hostPort: 80 }] }];
      const template = { metadata: { labels }, spec: { nodeSelector: { [ZONE]: 'r0a' }, containers } };
      await user.api.post(`${APPS}/daemonsets`, {
        metadata: { name: 'ingress' },
        spec: { selector: { matchLabels: labels }, template },
      });
      await until('the ingress runs', async () => (await user.pods('ingress')).filter(isReady).length === 3);
    },
    checked: /r0a-3: it must be kept/,
    isRefused: true,
  },
  'holds as wide as a region': held('500m', /The plan holds/),
  "a rollout's room in another zone of its hold": held('1500m', /no room for its rollout/),
};

/** @returns the plan, and the command's output or the state in which the agent leaves the plan */
type Client = (user: Driver, command: string, folder: string, options: object) => Promise<[Plan, string]>;

const byCommand: Client = async (user, command, folder, options) => {
  const [config, network] = [join(folder, 'options.json'), ['--network', join(folder, 'network.json')]];
  writeFileSync(config, JSON.stringify(options));
  const file = join(folder, 'plan.json');
  const { restrictedKubeconfig } = user.cluster;
  await runClient(restrictedKubeconfig, 'plan', '--config', config, ...network, '--json', '--out', file);
  const run = (...args: string[]): Promise<string> =>
    new Promise((resolve) =>
      execFile(process.execPath, [command, ...args, '--kubeconfig', restrictedKubeconfig], (_, out, error) =>
        resolve(out + error),
      ),
    );
  return [
    JSON.parse(readFileSync(file, 'utf8')),
    (await run('check', file)) + (await run('apply', file, '--yes')),
  ];
};

/** Today's command uploads the snapshot, as the agent's own would lack the corrections. */
const byAgent: Client = async ({ cluster }, command, folder, options) => {
  const [config, networkFile] = [join(folder, 'agent.json'), join(folder, 'network.json')];
  const service = await Service.start(cluster, undefined, folder);
  const snapshot = await runClient(cluster.kubeconfig, 'snapshot', '--network', networkFile, '-o', 'json');
  await service.ask('PUT', '/snapshot', JSON.parse(snapshot));
  const { id } = await service.ask<ShownPlan>('POST', '/plans', { options });
  await until('there is a plan', async () => (await service.plan(id)).state === 'proposed');
  await service.decide(id);
  const { plan = assert.fail('no plan') } = await service.plan(id);
  const policy = { namespaces: ['default'], allowRecreate: true, allowUnprotected: true };
  writeFileSync(
    config,
    JSON.stringify({ service: { url: service.url, deployment: 'cluster' }, networkFile, policy }),
  );
  const flags = ['--kubeconfig', cluster.kubeconfig, '--config', config, '--port', `${await freePort()}`];
  const agent = new RunningProgram(
    process.execPath,
    [command, 'agent', ...flags],
    join(folder, 'agent.log'),
    {
      RESTOW_API_KEY: service.agentKey,
    },
  );
  await agent
    .until('the plan ends', async () => !['approved', 'claimed'].includes((await service.plan(id)).state))
    .finally(() => agent.stop());
  return [plan, (await service.plan(id)).state];
};

export const CORRECTED_PLANS: Scenario[] = Object.entries(CORRECTED).flatMap(
  ([name, { options, prepare, checked, isRefused, ...rest }]) =>
    Object.entries({ command: byCommand, agent: byAgent }).map(([client, carryOut]) => ({
      ...rest,
      name: `the ${client} of 0.6 ${isRefused ? 'refuses' : 'applies'} ${name}`,
      isSlow: true,
      async play(user) {
        await prepare?.(user);
        await user.settle();
        const folder = mkdtempSync(join(user.cluster.folder, 'release-'));
        const { calls = [], latency } = rest.snapshot;
        writeFileSync(join(folder, 'network.json'), JSON.stringify({ calls, latency }));
        const command = join(checkOut(RELEASE_COMMITS['0.6'], folder), 'client/kubectl-restow.ts');
        const before = await user.names();
        const [{ slots }, said] = await carryOut(user, command, folder, options);
        assert.partialDeepStrictEqual(slots, [{ moves: [{ workload: 'default/web' }] }]);
        if (client === 'agent') assert.match(said, isRefused ? /lapsed|failed/ : /applied/);
        else assert.match(said, checked);
        if (isRefused) assert.deepEqual(await user.names(), before);
        else assert.deepEqual(await user.cordoned(), [slots[0].moves[0].from]);
      },
    })),
);
