import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Admission } from '../../../src/admission/admission.ts';
import { Handover, Load, MAX_SMALL_BYTES, ServerBusy } from '../../../src/admission/load.ts';

const MIB = 2 ** 20;
let admission: Admission;
beforeEach(() => {
  vi.useFakeTimers();
  admission = new Admission(100 * MIB);
});
afterEach(() => void vi.useRealTimers());

/** A request in progress. `hold` gives its state shortly after it has asked for that many mebibytes. */
function open(tenant: string, signal?: AbortSignal) {
  const { promise, resolve } = Promise.withResolvers<void>();
  let load: Load;
  void admission.run((reservation) => {
    load = Object.assign(new Load(reservation), { tenant });
    return promise;
  }, signal);
  const request = {
    state: 'new',
    commit: () => load.commit(),
    async hold(mebibytes: number): Promise<string> {
      request.state = 'waiting';
      load.hold('body', mebibytes * MIB).then(
        () => Object.assign(request, { state: 'admitted' }),
        (error) => Object.assign(request, { state: error instanceof ServerBusy ? 'refused' : error }),
      );
      await vi.advanceTimersByTimeAsync(100);
      return request.state;
    },
    async end(): Promise<void> {
      resolve();
      await vi.advanceTimersByTimeAsync(100);
    },
  };
  return request;
}

test('the largest request locks nobody out, and one tenant cannot fill the budget', async () => {
  expect(await open('a').hold(700)).toBe('admitted');
  expect(await open('a').hold(50)).toBe('admitted');
  expect(await open('a').hold(10)).toBe('waiting');
  expect(await open('b').hold(50)).toBe('admitted');
  expect(await open('c').hold(10)).toBe('waiting');
  expect(await open('a').hold(1)).toBe('admitted');
});

test('free memory goes first to the tenant that holds the least', async () => {
  const [large, first, second, third] = [open('a'), open('b'), open('a'), open('c')];
  await large.hold(200);
  await first.hold(100);
  await second.hold(50);
  await third.hold(60);
  await first.end();
  expect([second.state, third.state]).toEqual(['waiting', 'admitted']);
  await third.end();
  expect(second.state).toBe('admitted');
});

test.each([1, 3, 20])('20 growing requests of %i tenants all finish within the budget', async (tenants) => {
  const held = Array<number>(20).fill(0);
  let peak = 0;
  const all = held.map((_, i) =>
    admission.run(async (reservation) => {
      const load = Object.assign(new Load(reservation), { tenant: `${i % tenants}` });
      for (let size = 5; size <= 60 + i; size += 5) {
        await load.hold('body', size * MIB);
        held[i] = size;
        peak = Math.max(peak, held.reduce((a, b) => a + b) - Math.max(...held));
        await new Promise((resolve) => setTimeout(resolve, 10));
      }
      held[i] = 0;
    }),
  );
  await vi.advanceTimersByTimeAsync(20_000);
  await Promise.all(all);
  expect(peak).toBeLessThanOrEqual(100);
});

test('a request is refused after 50 seconds, stops waiting when its caller leaves, and goes on once it has written', async () => {
  await open('a').hold(200);
  await open('b').hold(100);
  const caller = new AbortController();
  const [patient, leaving, writer] = [open('c'), open('d', caller.signal), open('e')];
  await patient.hold(10);
  await leaving.hold(10);
  caller.abort();
  writer.commit();
  expect([await writer.hold(10), leaving.state]).toEqual(['admitted', 'refused']);
  await vi.advanceTimersByTimeAsync(49_000);
  expect(patient.state).toBe('waiting');
  await vi.advanceTimersByTimeAsync(1_000);
  expect(patient.state).toBe('refused');
});

test('the memory of a request that was killed returns', async () => {
  await open('a').hold(200);
  await open('b').hold(100);
  // Cloudflare ends the timers of an invocation with it.
  vi.clearAllTimers();
  const next = open('c');
  expect(await next.hold(100)).toBe('waiting');
  await vi.advanceTimersByTimeAsync(6_000);
  expect(next.state).toBe('admitted');
});

test('a shortcut gets memory only while much is free, and never waits', async () => {
  const tries = () => admission.run((reservation) => new Load(reservation).tryHold('digest', 20 * MIB));
  expect(await tries()).toBe(true);
  await open('a').hold(10);
  expect(await tries()).toBe(false);
});

test('after a write, only a safe request is handed over', () => {
  const [write, read] = [new Load(undefined), new Load(undefined, true)];
  write.expect(MAX_SMALL_BYTES);
  expect(() => write.expect(MAX_SMALL_BYTES + 1)).toThrow(Handover);
  write.commit();
  read.commit();
  write.expect(MAX_SMALL_BYTES + 1);
  expect(() => read.expect(MAX_SMALL_BYTES + 1)).toThrow(Handover);
});
