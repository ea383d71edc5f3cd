import { expect, test } from 'vitest';
import type { Planned } from '../../suites/changes/answer.ts';
import { differenceOf } from '../../suites/changes/differences.ts';

const planned = (saving: number, ...unmet: string[]): Planned => ({ saving, unmet, nodes: [] });

test('only a new refusal is a difference', () => {
  expect(differenceOf(planned(1), { refusal: 'no' })).toEqual({ kind: 'refused', detail: 'no' });
  expect(differenceOf({ refusal: 'no' }, planned(1))).toBeUndefined();
  expect(differenceOf({ refusal: 'no' }, { refusal: 'never' })).toBeUndefined();
});

test('a newly unmet goal is listed, whatever the saving', () => {
  expect(differenceOf(planned(1, 'drain a'), planned(1, 'drain a', 'drain b'))).toEqual({
    kind: 'unmet',
    detail: 'drain b',
  });
  expect(differenceOf(planned(1, 'drain a'), planned(1))).toBeUndefined();
});

test.each([
  [0, 0, undefined],
  [1, 0.99, undefined],
  [1, 0.97, 'saves less'],
  [1, 1.03, 'saves more'],
  [0, -0.01, 'saves less'],
])('a saving of %d that becomes %d is listed as %s', (before, after, kind) => {
  expect(differenceOf(planned(before), planned(after))?.kind).toBe(kind);
});
