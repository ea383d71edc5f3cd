import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import { deployment, list } from '../../kubernetes/objects.ts';
import { priced } from '../planning-routes.ts';
import { AGENT, deploymentClient } from './client.ts';
import { movedBy, QUICK } from './shop.ts';

const [OWNER] = deployment('api', ['b']).filter(({ kind }) => kind === 'Deployment');
const ASLEEP = { ...OWNER, spec: { ...(OWNER['spec'] as object), replicas: 0 }, status: { replicas: 0 } };
const dump = (...objects: Record<string, unknown>[]) =>
  list(priced('a', '1'), priced('b', '2'), ...deployment('web', ['a']), ...objects);
const AWAKE = dump(...deployment('api', ['b']));
const OPTIONS = { ...QUICK, reserve: 'none' };

type Workload = { name: string; movable?: boolean; replicas: { movable?: boolean }[] };

async function pinned(pin: (api: Workload) => void) {
  const client = deploymentClient();
  await client.upload(AWAKE, AGENT);
  await client.ask('PUT', '/options', OPTIONS);
  const snapshot = await client.ask('GET', '/snapshot');
  const unpinned = structuredClone(snapshot);
  pin(snapshot.workloads.find(({ name }: Workload) => name === 'api'));
  await client.upload(snapshot);
  const moved = async () => movedBy((await client.ask('GET', await client.plan())).plan).join();
  return { ...client, unpinned, moved };
}

const PINS = {
  workload: (api: Workload) => Object.assign(api, { movable: false }),
  replica: (api: Workload) => Object.assign(api.replicas[0], { movable: false }),
};

test.each(Object.entries(PINS))("a person's pin of a %s outlasts uploads that lack it", async (_, pin) => {
  const { ask, upload, unpinned, moved } = await pinned(pin);
  await upload(dump(ASLEEP), AGENT);
  await upload(dump(), AGENT);
  await ask('PUT', '/cluster', dump(...deployment('other', ['a'])));
  await upload(dump());
  expect(await moved()).not.toContain('api');
  await upload(AWAKE, AGENT);
  expect(await moved()).not.toContain('api');
  await upload(dump(), AGENT);
  await ask('PUT', '/cluster', AWAKE);
  expect(await moved()).not.toContain('api');

  await upload(dump(), AGENT);
  await upload(unpinned);
  await upload(dump(), AGENT);
  await upload(AWAKE, AGENT);
  expect(await moved()).toContain('api');
});

test('a node that a person has kept is kept again when it returns', async () => {
  const { ask, upload } = deploymentClient();
  const nodes = ['a', 'b'].map((name) => ({ name, allocatable: { cpu: 1 } }));
  await upload({ nodes: [nodes[0], { ...nodes[1], removable: false }], workloads: [] });
  await upload({ nodes: [nodes[0]], workloads: [] }, AGENT);
  await upload({ nodes, workloads: [] }, AGENT);
  expect((await ask('GET', '/snapshot')).nodes[1].removable).toBe(false);
});

test('options may name a workload at zero replicas, but not one that has gone', async () => {
  const { ask, send, upload, plan } = deploymentClient();
  const [{ metadata }] = [OWNER] as { metadata: { namespace?: string } }[];
  const options = { ...OPTIONS, exclude: { workloads: [`${metadata.namespace ?? 'default'}/api`] } };
  await upload({ objects: dump(ASLEEP), options });
  await ask('PUT', '/options', options);
  await ask('POST', '/reports', { steps: ['restarts'] });
  const path = await plan({ drain: { nodes: ['a'] } });
  await ask('PUT', '/agent-limits', { repairs: true });
  await ask('POST', `${path}/approve`, {});

  await upload(AWAKE, AGENT);
  const { terms } = await ask('POST', `${path}/claims`, { seconds: 60, repairs: true });
  expect(terms.plan.options.exclude.workloads).toEqual(options.exclude.workloads);

  await upload(dump(), AGENT);
  expect((await send('POST', '/plans', {})).body.detail).toContain('unknown workload');
});

test('pinned batch jobs that come and go do not pile up, and displace no recent pin', async () => {
  const { ask, upload } = deploymentClient();
  const node = (name: string) => ({ name, allocatable: { cpu: 1 } });
  const job = (name: string) => ({ name, requests: {}, replicas: { a: 1 } });
  const batch = (round: number) => {
    const names = Array.from({ length: 100 }, (_, i) => `${'nightly-'.repeat(30)}${round}-${i}`);
    return {
      nodes: [node('a'), ...names.map((name) => ({ ...node(name), removable: false }))],
      workloads: names.map((name) => ({ ...job(name), movable: false })),
    };
  };
  // The names of the seven batches that have gone take 340,000 characters.
  for (let round = 0; round < 8; round++) await upload(batch(round));
  const size = await env.DB.prepare('SELECT max(length(dormant_pins)) AS size FROM deployments').first(
    'size',
  );
  expect(size).toBeLessThan(250_000);

  const [{ name }] = batch(6).workloads;
  await upload({ nodes: [node('a'), node(name)], workloads: [job(name)] }, AGENT);
  const { nodes, workloads } = await ask('GET', '/snapshot');
  expect([nodes[1].removable, workloads[0].movable]).toEqual([false, false]);
});
