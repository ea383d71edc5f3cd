import { exports } from 'cloudflare:workers';
import { expect } from 'vitest';
import type { Plan } from '../../../src/model/plan.ts';
import { deployment, list, node, statefulSet } from '../kubernetes/objects.ts';

export const priced = (name: string, price: string) =>
  node(name, {}, { annotations: { 'restow.dev/price-per-hour': price } });
export const dump = list(
  priced('a', '3'),
  priced('b', '1'),
  priced('c', '2'),
  statefulSet('db', ['a']),
  deployment('web', ['b', 'c']),
);
export const JSON_TYPE = { 'Content-Type': 'application/json' };
const WAIT = { Prefer: 'wait=50' };

export type Sent = { body?: BodyInit; headers?: Record<string, string>; query?: string };

export function send(method: string, path: string, { body, headers, query }: Sent = {}): Promise<Response> {
  const url = `http://localhost/v1/${path}${query ? `${path.includes('?') ? '&' : '?'}${query}` : ''}`;
  return exports.default.fetch(url, { method, headers: { ...WAIT, ...headers }, body: body ?? null });
}

export async function json(answer: Promise<Response> | Response) {
  const response = await answer;
  const text = await response.text();
  expect(response.status, text).toBeLessThan(300);
  return JSON.parse(text || '{}');
}

export const asJson = (value: unknown, query = ''): Sent => ({
  body: JSON.stringify(value),
  headers: JSON_TYPE,
  query,
});

export function asForm(parts: Record<string, string | Uint8Array>, query = ''): Sent {
  const body = new FormData();
  for (const [name, value] of Object.entries(parts))
    body.append(name, typeof value === 'string' ? value : new Blob([value]));
  return { body, query };
}

let deployments = 0;
export const ROUTES: Record<string, (sent: Sent) => Promise<Plan>> = {
  plans: (sent) => json(send('POST', 'plans', sent)),
  jobs: async (sent) => (await json(send('POST', 'jobs', sent))).plan,
  scores: async (sent) => (await json(send('POST', 'scores', sent))).plan,
  reports: async (sent) => (await json(send('POST', 'reports?steps=none', sent))).plan,
  async deployments(sent) {
    const path = `deployments/d${deployments++}`;
    await json(send('PUT', `${path}/snapshot`, sent));
    const { id } = await json(send('POST', `${path}/plans`));
    return (await json(send('GET', `${path}/plans/${id}`))).plan;
  },
};

export const snapshotOf = async (objects: object) =>
  (await json(send('POST', 'snapshots', asJson({ objects, estimatePrices: true })))).snapshot;
