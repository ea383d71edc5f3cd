import openapi from '../../../openapi/openapi.json';
import type { Scope } from '../../../src/api/context.ts';
import type { Service } from '../../../src/api/service.ts';
import { type ApiDocument, type ExampleRequest, exampleRequests } from '../api/example-requests.ts';
import { startApp } from './start-app.ts';

/**
 * The example request of every operation in openapi/openapi.json, with real IDs. Tests of all operations use
 * these, so a new route is covered automatically.
 */

const document = openapi as unknown as ApiDocument;
const operations = Object.values(document.paths).flatMap((methods) => Object.values(methods));

/** The scope that each operation needs. Undefined for a public one. */
export const scopeOf = new Map(
  operations.map(({ operationId, security = [] }) => [
    operationId,
    security[0]?.['key']?.[0] as Scope | undefined,
  ]),
);

const requests = exampleRequests(document);
export const open = requests.filter(({ operationId }) => scopeOf.get(operationId) === undefined);
/** Deletions come last. */
export const guarded = requests
  .filter((request) => !open.includes(request))
  .toSorted((a, b) => Number(a.method === 'DELETE') - Number(b.method === 'DELETE'));

const ID = /\b([a-z]{3})_[0-9a-f]{32}\b/g;

/** Things that a tenant has: an id of each kind, by its prefix. */
export type Things = Map<string, string>;

export interface Answer {
  status: number;
  headers: Headers;
  /** Where it leads, and its body. */
  text: string;
}

/** Stands for a stream that was cut off, after which a client reconnects. */
export const CUT_OFF = '(cut off)';

export type Ask = (request: ExampleRequest, key?: string, things?: Things) => Promise<Answer>;

/** Starts the service with keys, and returns a way to send example requests. */
export function startAsking(replaced: Partial<Service> = {}): Ask {
  const { app } = startApp({ keys: 'on', now: () => 1000, ...replaced });
  return async ({ method, path, parameters, body }, key, things = new Map()) => {
    const own = (text: string) => text.replaceAll(ID, (id, prefix) => things.get(prefix) ?? id);
    const filled = path.replaceAll(/{(.+?)}/g, (_, name) => own(parameters.path?.[name] ?? ''));
    const query = new URLSearchParams(parameters.query).toString();
    const response = await app.request(`https://restow.example${filled}${query && `?${query}`}`, {
      method,
      headers: {
        ...parameters.header,
        ...(key !== undefined && { Authorization: `Bearer ${key}` }),
        ...(body !== undefined && { 'Content-Type': 'application/json' }),
      },
      ...(body !== undefined && { body: own(JSON.stringify(body)) }),
    });
    const { status, headers } = response;
    const text = await response.text().catch(() => CUT_OFF);
    return { status, headers, text: `${headers.get('Location') ?? ''} ${text}` };
  };
}

/** Sends all that makes something, until there is nothing new: some things need another first. */
export async function makeThings(ask: Ask, key: string): Promise<Things> {
  const things: Things = new Map();
  const asked = new Set(guarded.filter(({ method }) => method === 'POST' || method === 'PUT'));
  for (let before = -1; before < things.size;) {
    before = things.size;
    for (const request of asked) {
      const answer = await ask(request, key, things);
      await learnIds(things, answer, ask);
      // A request that acts on no other thing would only make the same kind again.
      if (answer.status < 300 && !request.path.includes('{')) asked.delete(request);
    }
  }
  return things;
}

/** The first of each kind that a good answer names is the one to ask for. */
export async function learnIds(things: Things, { status, text }: Answer, ask: Ask): Promise<void> {
  if (status >= 300) return;
  for (const [id, prefix = ''] of text.matchAll(ID)) if (!things.has(prefix)) things.set(prefix, id);
  const [secret] = /\bwhs_[0-9a-f]{64}\b/.exec(text) ?? [];
  if (secret !== undefined && !things.has('whd')) things.set('whd', await deliverAlert(ask, secret, things));
}

/** Deliveries are made by alert sources, which have the secret of a webhook endpoint instead of a key. */
async function deliverAlert(ask: Ask, secret: string, things: Things): Promise<string> {
  const request = open.find(({ operationId }) => operationId === 'receiveAlert');
  const { text } = request ? await ask(request, secret, things) : { text: '' };
  return /\bwhd_[0-9a-f]{32}\b/.exec(text)?.[0] ?? '';
}
