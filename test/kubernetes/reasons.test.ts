import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { REASON_CODES } from '../../src/kubernetes/pins/reasons.ts';

test('every reason has its place in docs/reference/kubernetes.md', () => {
  const page = readFileSync(join(import.meta.dirname, '../../docs/reference/kubernetes.md'), 'utf8');
  expect(REASON_CODES.filter((code) => !page.includes(`\`${code}\``))).toEqual([]);
});
