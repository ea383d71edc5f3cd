import { afterEach, expect, test, vi } from 'vitest';
import { statusText } from '../../../../client/agent/status.ts';
import { TriggerLimits } from '../../../../client/agent/trigger-limits.ts';
import { Service } from '../../../../client/claims/service.ts';
import { problemBody, problemResponse } from '../../../../src/api/http/problem.ts';
import { slowZoneSnapshot } from '../../../generate/slow-zone.ts';

const MINUTE = 60_000;

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test.each([
  [undefined, ['default/web']],
  ['5%', []],
])('with the override %s, a miss leaves %j in the cooldown', async (cooldownOverride, earlier) => {
  const movedAt: Record<string, number> = { 'default/web': 0 };
  const options = { keepZoneBalance: true, keepLatency: true, minimumSaving: { plan: '1%' } };
  const limits = new TriggerLimits(
    { history: async () => ({ movedAt }) as never, movedToday: async () => 8 },
    {
      planning: {
        interval: 0,
        surplusFor: 0,
        catalog: false,
        cooldown: 60 * MINUTE,
        cooldownOverride,
        options,
      },
      policy: { namespaces: ['*'], movesPerDay: 10 },
    },
  );
  const at = (minute: number) => {
    vi.setSystemTime(minute * MINUTE);
    return limits.of(slowZoneSnapshot());
  };
  expect(await at(10)).toEqual({
    options: { keepZoneBalance: true, maxMoves: 2, exclude: { workloads: [], nodes: [] } },
    recentlyMoved: earlier,
  });
  limits.notePlan();
  limits.noteMissed(slowZoneSnapshot(), ['web']);
  movedAt['default/api'] = 11 * MINUTE;
  expect((await at(20)).recentlyMoved).toEqual(cooldownOverride ? [] : [...earlier, 'default/api']);
  expect((await at(72)).recentlyMoved).toEqual([]);
  expect(limits.awaited).toEqual(['default/web', 'default/api']);
  await at(131);
  expect(limits.awaited).toEqual([]);
});

test('a refusal of the limits is an error, and the observations are not sent without them', async () => {
  const fetch = vi.fn(async (_: unknown, init?: RequestInit) =>
    JSON.parse(String(init?.body)).options
      ? problemResponse(problemBody('invalid-input', 'unknown field'))
      : Response.json({ outcome: 'kept' }),
  );
  vi.stubGlobal('fetch', fetch);
  const service = new Service({ url: 'http://service.invalid', deployment: 'shop' }, undefined);
  await expect(service.observe([], { options: { maxMoves: 1 } })).rejects.toThrow('422: unknown field');
  expect(fetch).toHaveBeenCalledOnce();
});

test('the status names the override only while a missed target waits for a cooldown', () => {
  const status = {
    mode: 'approve',
    at: 0,
    interval: 0,
    reason: { code: 'Running', detail: '' },
    backOffs: [],
    cordoned: [],
  } as const;
  const textOf = (more: object) =>
    statusText({ ...status, missedTargets: [{ name: 'web', microseconds: 1, ...more }] }, 0);
  expect(textOf({ isCoolingDown: true })).toContain('policy.cooldownOverride');
  expect(textOf({})).not.toContain('cooldownOverride');
});
