/** The way of a user who takes the step for local routing: the printed patches first, and then the plan. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { EndpointSlice } from 'kubernetes-types/discovery/v1';
import type { List } from '../api.ts';
import { binary } from '../build/build.ts';
import { node } from '../runs/scenes.ts';
import { until } from '../scene.ts';
import { assertExit, type Driver, type Scenario } from './scenario.ts';

const SERVICES = '/api/v1/namespaces/default/services';
const SLICES = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';
const ZONES = ['a', 'b', 'c'];
const requests = { cpu: '500m', memory: '128Mi' };

/** Each ready endpoint of `api`, as its own zone and the zones whose callers it serves. */
async function servedZones({ api }: Driver): Promise<string[]> {
  const { items } = await api.get<List<EndpointSlice>>(
    `${SLICES}?labelSelector=kubernetes.io%2Fservice-name%3Dapi`,
  );
  return items
    .flatMap(({ endpoints }) => endpoints ?? [])
    .filter(({ conditions }) => conditions?.ready)
    .map(({ zone, hints }) => `${zone}:${hints?.forZones?.map(({ name }) => name) ?? 'all'}`)
    .sort();
}

function awaitZones(user: Driver, served: (zone: string) => string): Promise<void> {
  const wanted = ZONES.map((zone) => `${zone}:${served(zone)}`);
  return until(`the endpoints are ${wanted}`, async () => isDeepStrictEqual(await servedZones(user), wanted));
}

export const LOCAL_ROUTING: Scenario = {
  name: 'a plan with local routing waits for its patches, and then every zone serves its own callers',
  snapshot: {
    // With two thirds of the CPU in one zone, Kubernetes sets no topology hints.
    nodes: ['a1', 'a2', 'a3', 'a4', 'b1', 'c1'].map((name) => ({ ...node(name, '1'), location: name[0] })),
    workloads: [
      { name: 'web', requests, replicas: { a1: 1, b1: 1, c1: 1 } },
      { name: 'api', requests, replicas: { a2: 1, b1: 1, c1: 1 } },
    ],
  },
  async play(user) {
    const { api, cluster } = user;
    const write = (name: string, text: string): string => {
      writeFileSync(join(cluster.folder, name), text);
      return join(cluster.folder, name);
    };
    const trafficPrices = ZONES.flatMap((from) =>
      ZONES.flatMap((to) => (from === to ? [] : { from, to, pricePerGB: '0.01' })),
    );
    const flags = [
      '--local-routing',
      ...[
        '--network',
        write('calls.json', JSON.stringify({ calls: [{ from: 'web', to: 'api', stress: '20M' }] })),
      ],
      ...['--prices', write('traffic.json', JSON.stringify({ trafficPrices }))],
    ];
    await api.post(SERVICES, {
      metadata: { name: 'api', annotations: { 'service.kubernetes.io/topology-mode': 'Auto' } },
      spec: { selector: { app: 'api' }, ports: [{ port: 80 }] },
    });
    try {
      await awaitZones(user, () => 'all');
      assert.equal((await user.plan(...flags)).objective.moves, 1);
      const refused = await user.apply();
      assertExit(refused, 1, /kubectl patch service api/);
      assert.deepEqual(refused.writes, []);
      const patches = write('patches.yaml', (await user.run(['plan', ...flags, '-o', 'patches'])).stdout);
      const patch = ['patch', '-f', patches, '--patch-file', patches, '--kubeconfig', cluster.kubeconfig];
      execFileSync(binary('kubectl'), patch);
      assertExit(await user.apply(), 0);
      assert.equal((await user.cordoned()).length > 0, true);
      await awaitZones(user, (zone) => zone);
      assert.deepEqual((await user.pods()).map(({ spec }) => spec.nodeName?.[0]).sort(), ZONES);
    } finally {
      await api.delete(`${SERVICES}/api`);
    }
  },
};
