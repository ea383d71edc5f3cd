import { describe, expect, test } from 'vitest';
import { effectsOf } from '../../../../src/model/advice/effects.ts';
import { checkPlan } from '../../../../src/model/check/index.ts';
import { resolveOptions } from '../../../../src/model/options.ts';
import type { Routing } from '../../../../src/model/snapshot/routing.ts';
import type { Call, Snapshot } from '../../../../src/model/snapshot.ts';
import { broken, planOf, workloadOf } from './shorthand.ts';

type Counts = Record<string, number>;

/** A node's first letter is its zone. Zone c is far away. */
function routed(routing: Routing | undefined, web: Counts, api: Counts, call: Partial<Call> = {}): Snapshot {
  return {
    nodes: ['a1', 'a2', 'b1', 'c1'].map((name) => ({
      name,
      location: name[0],
      pricePerHour: 1,
      allocatable: {},
    })),
    workloads: [workloadOf('web', {}, web), { ...workloadOf('api', {}, api), routing }],
    calls: [{ from: 'web', to: 'api', stress: '1M', ...call }],
    latency: {
      pairs: [
        { from: 'a', to: 'b', microseconds: 1000 },
        { from: 'a', to: 'c', microseconds: 60_000 },
        { from: 'b', to: 'c', microseconds: 60_000 },
      ],
    },
  };
}
const overloads = (snapshot: Snapshot, ...slots: string[][]) =>
  broken('replica-load', snapshot, planOf(...slots), { keepLoad: true });
const checked = (snapshot: Snapshot, ...slots: string[][]) =>
  checkPlan(snapshot, resolveOptions(snapshot, { keepSpread: false }), planOf(...slots));

describe('replica-load', () => {
  const even = routed('same-zone', { a1: 5, b1: 5 }, { a1: 1, b1: 1 });

  test('a replica may get 1.2 times its share, and no more', () => {
    expect(overloads(even, ['web-0 a1>b1'])).toEqual([]);
    expect(overloads(even, ['web-0 a1>b1'], ['web-1 a1>b1'])).toEqual(['2: default/api by 0.2']);
  });

  test('callers may trade zones within a slot', () => {
    expect(overloads(even, ['web-0 a1>b1', 'web-1 a1>b1', 'web-9 b1>a1'])).toEqual([]);
  });

  test('an uneven load may stay, but not grow', () => {
    const uneven = routed('same-zone', { a1: 8, b1: 2 }, { a1: 1, b1: 1 });
    expect(overloads(uneven, ['web-0 a1>b1'], ['web-9 b1>a1'])).toEqual([]);
    expect(overloads(uneven, ['web-9 b1>a1'])).toEqual(['1: default/api by 0.2']);
  });

  test('a zone without a replica spreads its load over all', () => {
    expect(overloads(routed('same-zone', { a1: 4 }, { a1: 1, b1: 1 }), ['api-0 a1>c1'])).toEqual([]);
  });

  test('the routing decides beside a stated reach, and nearest alone only warns', () => {
    const moves = ['api-0 a1>b1'];
    expect(overloads(routed('same-zone', { a1: 1 }, { a1: 2 }, { reach: 'all' }), moves)).toEqual([
      '1: default/api by 0.8',
    ]);
    const nearest = routed(undefined, { a1: 1 }, { a1: 2 }, { reach: 'nearest' });
    expect(overloads(nearest, moves)).toEqual([]);
    expect(effectsOf(checked(nearest, moves)).warnings).toMatchObject([
      { code: 'overloaded-replica' },
      { cause: 'fatal-region-loss' },
    ]);
  });

  test('it binds only a plan that states it, and any other gets a warning', () => {
    const result = checked(even, ['web-0 a1>b1', 'web-1 a1>b1']);
    expect(result.violations).toEqual([]);
    expect(effectsOf(result).warnings).toMatchObject([
      { code: 'overloaded-replica', subject: 'default/api' },
      { cause: 'fatal-region-loss' },
    ]);
  });

  test('same-node routing counts moves within a zone', () => {
    expect(overloads(routed('same-node', { a1: 1, a2: 1 }, { a1: 1, a2: 1 }), ['web-0 a1>a2'])).toEqual([
      '1: default/api by 0.8',
    ]);
  });

  test('a node-local callee moves only together with its caller', () => {
    const local = routed('node-local', { a1: 1 }, { a1: 1 });
    expect(overloads(local, ['web-0 a1>a2', 'api-0 a1>a2'])).toEqual([]);
    expect(overloads(local, ['web-0 a1>a2'], ['api-0 a1>a2'])).toEqual([
      '1: default/web -> default/api by 1',
    ]);
  });

  test('without calls, replicas keep their zones', () => {
    const unknown = { ...even, calls: [] };
    expect(overloads(unknown, ['api-0 a1>a2', 'web-0 a1>b1'])).toEqual([]);
    expect(overloads(unknown, ['api-0 a1>b1'])).toEqual(['1: default/api by unknown']);
  });
});

describe('calls with a local route', () => {
  const limited = (call: Partial<Call> = {}) =>
    routed('same-zone', { a1: 1 }, { a1: 1, c1: 1 }, { maxLatencyMicroseconds: 5000, ...call });

  test('a caller without a callee in its zone also reaches the far ones', () => {
    expect(checked(limited()).inherited).toEqual([]);
    expect(broken('latency', limited(), planOf(['web-0 a1>b1']))).toEqual([
      '1: default/web -> default/api by 55000',
    ]);
    expect(checked(limited(), ['web-0 a1>b1']).recomputed.communication).toEqual({
      before: '0',
      after: '30500',
    });
  });

  test('a plan that misstates what it does to calls is refused', () => {
    const { network } = effectsOf(checked(limited()));
    const wrong = network && { ...network, meanRoundTripMicroseconds: { before: 0, after: 7 } };
    expect(broken('claims', limited(), { slots: [], network })).toEqual([]);
    expect(broken('claims', limited(), { slots: [], network: wrong })).toHaveLength(1);
  });

  test('a stated reach wins', () => {
    expect(broken('latency', limited({ reach: 'nearest' }), planOf(['web-0 a1>b1']))).toEqual([]);
    expect(checked(limited({ reach: 'all' })).inherited).toMatchObject([{ rule: 'latency' }]);
  });

  test('a callee that leaves a zone sends its traffic over other links', () => {
    const bandwidth = { pairs: [{ from: 'a1', to: 'c1', megabitsPerSecond: 1 }] };
    const snapshot = { ...routed('same-zone', { a1: 1 }, { a1: 1, c1: 1 }), bandwidth };
    expect(broken('bandwidth', snapshot, planOf(['api-0 a1>a2']))).toEqual([]);
    expect(broken('bandwidth', snapshot, planOf(['api-0 a1>b1']))).toEqual(['1: a1 -> c1 by 3000000']);
  });
});

describe('keepLatency', () => {
  const snapshot = routed(undefined, { a1: 1, c1: 1 }, { a1: 1 });
  const slower = (move: string, options = {}) =>
    broken('latency', snapshot, planOf([move]), { keepLatency: true, ...options });

  test('a floor turns the option on, unless that is set to false', () => {
    expect(slower('web-0 a1>b1', { keepLatency: undefined, latencyFloorMicroseconds: 999 })).toHaveLength(1);
    expect(slower('web-0 a1>b1', { keepLatency: false, latencyFloorMicroseconds: 999 })).toEqual([]);
  });

  test('a call may reach the floor', () => {
    expect(slower('web-0 a1>b1')).toEqual([]);
    expect(slower('web-0 a1>b1', { latencyFloorMicroseconds: 999 })).toEqual([
      '1: default/web -> default/api by 1',
    ]);
  });

  test('one far replica is no excuse for another', () => {
    expect(slower('web-0 a1>c1')).toEqual(['1: default/web -> default/api by 59000']);
  });

  test('a call that is slow today misses no limit', () => {
    const { inherited, recomputed } = checkPlan(
      snapshot,
      resolveOptions(snapshot, { keepLatency: true }),
      planOf(),
    );
    expect([inherited, recomputed.calls.limited]).toEqual([[], 0]);
  });
});
