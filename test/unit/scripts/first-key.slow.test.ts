import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeFirstKey } from '../../../scripts/first-key.ts';

test('a first key for a database without tables says what to do, and nothing of the key', async () => {
  const state = mkdtempSync(join(tmpdir(), 'restow-'));
  try {
    const error = await makeFirstKey('acme', ['--local', '--persist-to', state]).catch((reason) => reason);
    expect(error.message).toMatch(/no such table.*apply the migrations first/);
    expect(error.message).not.toContain('sha256');
  } finally {
    rmSync(state, { recursive: true });
  }
}, 60_000);
