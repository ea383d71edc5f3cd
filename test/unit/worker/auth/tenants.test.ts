import { env } from 'cloudflare:workers';
import { expect, test } from 'vitest';
import { SCOPES } from '../../../../src/api/auth/access.ts';
import { revokeKey } from '../../../../src/store/keys.ts';
import { openStore } from '../../../../src/store/tenant-store.ts';
import type { ExampleRequest } from '../../api/example-requests.ts';
import { type Answer, guarded, makeThings, open, scopeOf, startAsking } from '../example-requests.ts';
import { keyOf } from '../key-of.ts';

/** Authorization of every operation. */

/** A response without its request ID. */
const shown = ({ status, headers, text }: Answer) =>
  JSON.stringify([status, text, [...headers].filter(([name]) => name !== 'restow-request-id')]);

test('only the listed operations are public', () => {
  expect(open.map(({ operationId }) => operationId).sort()).toEqual([
    'filterNodes',
    'getHealth',
    'getOpenApi',
    'getReadiness',
    'prioritizeNodes',
    'receiveAlert',
  ]);
});

test('every other operation refuses an invalid key without saying why', async () => {
  const ask = startAsking();
  const expired = await keyOf('acme', ['admin'], 1000);
  const revoked = await keyOf('acme', ['admin']);
  const good = await keyOf('acme', ['admin']);
  const store = openStore(env.DB, 'acme');
  await store.db.batch([revokeKey(store, revoked.id, 1)]);
  const unknown = good.key.replace(/.$/, (last) => (last === '0' ? '1' : '0'));
  const answers = new Set<string>();
  for (const request of guarded)
    for (const key of [undefined, '', 'rsk_1_2', unknown, expired.key, revoked.key])
      answers.add(shown(await ask(request, key)));
  expect([...answers]).toEqual([expect.stringMatching(/^\[401,/)]);
});

test('no operation answers a key without its scope, whatever there is', async () => {
  const ask = startAsking();
  const things = await makeThings(ask, (await keyOf('acme', ['admin'])).key);
  for (const scope of SCOPES.filter((each) => each !== 'read')) {
    const others = SCOPES.filter((each) => each !== scope && each !== 'admin');
    const { key } = await keyOf('acme', others);
    const answers = new Set<string>();
    for (const request of guarded.filter(({ operationId }) => scopeOf.get(operationId) === scope))
      for (const known of [things, new Map()]) answers.add(shown(await ask(request, key, known)));
    expect([...answers]).toEqual(answers.size === 0 ? [] : [expect.stringMatching(/^\[403,/)]);
  }
});

test('no operation reveals or changes the data of another tenant', async () => {
  const ask = startAsking();
  const [acme, other, third] = [
    await keyOf('acme', ['admin']),
    await keyOf('other', ['admin']),
    await keyOf('third', ['admin']),
  ];
  const things = await makeThings(ask, acme.key);
  const reading = guarded.filter(({ method }) => method === 'GET');
  const readAll = async () => {
    const texts: string[] = [];
    for (const request of reading) texts.push((await ask(request, acme.key, things)).text);
    return texts;
  };
  const before = await readAll();

  const hidden = [...things.values(), acme.id, 'acme'];
  const named = guarded.filter(
    ({ path, body }) => path.includes('{') || JSON.stringify(body ?? {}).includes('"deployment"'),
  );
  for (const request of guarded) {
    const theirs = await ask(request, other.key, things);
    if (theirs.status === 404) expect(named).toContain(request);
    // A control tenant sends the same requests, but without another tenant's IDs.
    const nobodys = await ask(request, third.key);
    expect([request.operationId, theirs.status]).toEqual([request.operationId, nobodys.status]);
    expect(hidden.filter((id) => theirs.text.includes(id) && !isNamed(request, theirs, id))).toEqual([]);
    expect([request.operationId, theirs.headers.get('Restow-Cache')]).not.toContain('hit');
  }

  expect(await readAll()).toEqual(before);
  // The refused resources really existed.
  for (const request of named)
    expect([request.operationId, (await ask(request, acme.key, things)).status]).not.toContain(404);
});

/** A refusal may repeat the id that was asked for. */
function isNamed({ parameters }: ExampleRequest, { status }: Answer, id: string): boolean {
  return (
    status === 404 && Object.values(parameters.path ?? {}).some((each) => each.startsWith(id.slice(0, 4)))
  );
}
