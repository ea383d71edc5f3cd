import { expect, test } from 'vitest';
import { selectTests } from '../../scripts/select-tests.ts';

const SUITES = ['check', 'test:web', 'suite released', 'suite postgres'];

test.each([
  [[], SUITES, [], 0],
  [['check', 'released'], ['check', 'suite released'], ['released'], 0],
  [['suite released'], ['suite released'], [], 0],
  [['postgres'], ['suite postgres'], [], 0],
  [['ilp'], [], ['ilp'], 0],
  [['web'], [], ['web'], 1],
])('%j runs the suites %j and the files of %j', (words, suites, filters, notes) => {
  expect(selectTests(words, SUITES)).toMatchObject({ suites, filters, notes: { length: notes } });
});
