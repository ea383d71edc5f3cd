import { mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openDatabase } from '../../server/database.ts';
import { harness } from '../client/cli/harness.ts';

const { folder, restow } = harness();

test('a backup of an open database has what is still in its log, and overwrites nothing', async () => {
  const [data, restored] = ['data', 'restored'].map((name) => join(folder, name));
  const running = openDatabase(data);
  running.exec("CREATE TABLE notes (text); INSERT INTO notes VALUES ('kept')");
  mkdirSync(restored);
  const file = join(restored, 'restow.sqlite');
  expect((await restow('backup', file, '--data', data)).code).toBe(0);
  expect(statSync(file).mode & 0o077).toBe(0);
  expect(await restow('backup', file, '--data', data)).toMatchObject({
    code: 1,
    err: expect.stringContaining('EEXIST'),
  });
  running.close();
  const copy = openDatabase(restored);
  expect(copy.prepare('SELECT text FROM notes').get()).toEqual({ text: 'kept' });
  copy.close();
  expect((await restow('backup', join(folder, 'other'), '--data', folder)).err).toContain('no restow.sqlite');
});
