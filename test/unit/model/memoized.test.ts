import { expect, test } from 'vitest';
import { perName } from '../../../src/model/values/memoized.ts';

test('perName computes a name once, and keeps neither long names nor any number of them', () => {
  let calls = 0;
  const upper = perName((name) => {
    calls++;
    return name.toUpperCase() || undefined;
  });
  const callsFor = (...names: (string | undefined)[]) => {
    calls = 0;
    for (const name of names) expect(upper(name)).toBe(name?.toUpperCase() || undefined);
    return calls;
  };
  expect(callsFor('a', 'a', '', undefined)).toBe(2);
  expect(callsFor('x'.repeat(64), 'x'.repeat(64))).toBe(2);
  callsFor(...Array.from({ length: 5_000 }, (_, i) => `n${i}`));
  expect(callsFor('a')).toBe(1);
});
