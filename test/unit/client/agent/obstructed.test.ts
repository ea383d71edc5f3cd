import { afterEach, expect, test, vi } from 'vitest';
import { Service } from '../../../../client/claims/service.ts';

afterEach(() => vi.unstubAllGlobals());

test.each([
  [200, { objection: 'it would save nothing' }, true],
  [200, { holds: true }, false],
  [503, { detail: 'out of memory' }, false],
])('only an objection obstructs an approval: %i %j', async (status, body, isObstructed) => {
  vi.stubGlobal('fetch', async () => Response.json(body, { status }));
  const service = new Service({ url: 'http://service.invalid', deployment: 'shop' }, undefined);
  expect(await service.isObstructed('plan')).toBe(isObstructed);
});
