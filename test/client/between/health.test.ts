import { describe, expect, test } from 'vitest';
import { illness, verdict } from '../../../client/between/health.ts';

describe('a health command', () => {
  test('is well with 0, and has the variables', async () => {
    expect(await illness({ health: 'test "$RESTOW_SLOT" = 2' }, { RESTOW_SLOT: '2' })).toBeUndefined();
  });

  test('says what it said last when it is not', async () => {
    expect(await illness({ health: 'echo errors: 7 %; exit 3' }, {})).toBe(
      'the health command exited with code 3: errors: 7 %',
    );
  });
});

describe('a health query', () => {
  const answer = (...values: string[]) => ({
    data: {
      resultType: 'vector',
      result: values.map((value, i) => ({
        metric: { service: `s${i}` },
        value: [1, value] as [number, string],
      })),
    },
  });

  test('is well when every value is', () => {
    expect(verdict(answer('1', '1'))).toBeUndefined();
  });

  test.each([
    ['one value is 0', answer('1', '0'), 'is 0 for {service="s1"}'],
    ['a value is none', answer('NaN'), 'is NaN'],
    ['there is no data', answer(), 'returned no data'],
    ['it is a number alone', { data: { resultType: 'scalar', result: [] } }, 'returned a scalar'],
  ])('is not when %s', (_, given, why) => {
    expect(verdict(given)).toContain(why);
  });

  test('that nobody answers is no good news', async () => {
    const healthQuery = { prometheus: 'http://127.0.0.1:1', query: 'up' };
    expect(await illness({ healthQuery }, {})).toMatch(/the health query failed.*127.0.0.1:1/);
  });
});

test('a partial result is unhealthy', () => {
  const data = { resultType: 'vector', result: [{ metric: {}, value: [0, '1'] as [number, string] }] };
  expect(verdict({ data, warnings: [] })).toBeUndefined();
  expect(verdict({ data, warnings: ['store unavailable'] })).toContain('store unavailable');
  expect(verdict({ data, isPartial: true })).toContain('partial');
});
