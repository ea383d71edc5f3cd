import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { afterAll, expect, test } from 'vitest';
import { Agent } from '../../../../client/agent/agent.ts';
import { agentConfig } from '../../../../client/agent/config.ts';
import { Service } from '../../../../client/claims/service.ts';
import { readExample } from '../../../../scripts/examples/read.ts';
import { deployment, node } from '../../kubernetes/objects.ts';
import { solverPool } from '../../server/shared-pool.ts';
import { startTestServer } from '../../server/test-server.ts';
import { harness } from '../commands/harness.ts';
import { MemoryKube } from '../memory-kube.ts';

/** An agent against a real server. Its tokens are signed here, as a cluster would sign them. */

const { file } = harness();
const { privateKey, publicKey } = await generateKeyPair('ES256');
const cluster = {
  name: 'east',
  issuer: 'kubernetes',
  audience: 'restow',
  jwks: { keys: [await exportJWK(publicKey)] },
  rules: [{ claims: { sub: 'agent' }, tenant: 'test', scopes: ['plan', 'execute'] }],
};
const server = await startTestServer(
  { TRUSTED_ISSUERS: JSON.stringify([cluster]) },
  { threads: 1, solverPool },
);
afterAll(() => server.stop());
const key = await server.createKey();

async function rotate(lifetime: string): Promise<string> {
  const token = new SignJWT({ iss: 'kubernetes', aud: 'restow', sub: 'agent', jti: crypto.randomUUID() });
  return file(
    `${await token.setProtectedHeader({ alg: 'ES256' }).setExpirationTime(lifetime).sign(privateKey)}\n`,
    'token',
  );
}

async function ask(path: string, method = 'GET') {
  const headers = { Authorization: `Bearer ${key}`, Prefer: 'wait=50' };
  return JSON.parse(await (await fetch(`${server.url}/v1/deployments${path}`, { method, headers })).text());
}

test('an agent reads its rotated token, and keeps its claim', async () => {
  const service = new Service({ url: server.url, deployment: 'rotated' }, undefined, await rotate('1h'));
  await service.send(readExample('hand').snapshot);
  const { id } = await ask('/rotated/plans', 'POST');
  await ask(`/rotated/plans/${id}/approve`, 'POST');
  expect(await service.claim(id, 60)).toMatchObject({ number: 1 });
  await rotate('1h ago');
  await expect(service.renew(id, 1, 60, 'late')).rejects.toThrow('401: The token has expired');
  await rotate('2h');
  await service.end(id, 1, 'applied');
  expect((await ask(`/rotated/plans/${id}`)).state).toBe('applied');
});

test('a large snapshot arrives whole, and one of another cluster is refused', async () => {
  const service = new Service({ url: server.url, deployment: 'large' }, key);
  const { nodes } = readExample('hand').snapshot;
  const workloads = Array.from({ length: 400 }, (_, i) => ({
    name: `w${i}-${'x'.repeat(200)}`,
    requests: { cpu: '1m' },
    replicas: { n1: 1 },
  }));
  await service.send({ clusterId: 'east', nodes, workloads });
  await expect(service.send({ clusterId: 'west', nodes, workloads })).rejects.toThrow(
    'bound to the cluster east',
  );
  expect((await ask('/large')).snapshot).toMatchObject({ clusterId: 'east', replicas: 400 });
});

test('an agent in report mode appears in the totals', async () => {
  const nodes = Object.entries({ a: '3', b: '1', c: '1' }).map(([name, price]) =>
    node(name, {}, { annotations: { 'restow.dev/price-per-hour': price } }),
  );
  const { kube } = new MemoryKube(...nodes, ...deployment('web', ['a']), ...deployment('api', ['b', 'c']));
  const service = { url: server.url, deployment: 'reporting' };
  const config = agentConfig(
    file({ mode: 'report', service, policy: { namespaces: ['*'], workLimit: 20_000 } }),
  );
  const terminal = {
    say: console.log,
    out: console.log,
    confirm: async () => false,
    env: { RESTOW_API_KEY_FILE: await rotate('1h') },
  };
  const stop = new AbortController();
  const working = new Agent(kube, {}, config, terminal).work(stop.signal);
  const overview = async () =>
    (await ask('')).items.find(({ name }: { name: string }) => name === 'reporting')?.overview;
  await expect
    .poll(overview, { timeout: 50_000, interval: 200 })
    .toMatchObject({ possibleMonthlySaving: '2190' });
  stop.abort();
  await working;
});
