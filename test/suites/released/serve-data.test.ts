import { expect, onTestFinished, test } from 'vitest';
import { openDatabase, storedRetention } from '../../../server/database.ts';
import { DATA_FOLDERS, expectReleasedAnswers, unpack } from './data-folders.ts';

// The suite `postgres` opens all reports of these folders too.
test.each(DATA_FOLDERS)(
  'the data folder of %s gives the same responses, and its open plan can be approved',
  (_, folder) => expectReleasedAnswers(folder, { data: unpack(folder) }, folder === DATA_FOLDERS.at(-1)?.[1]),
);

test('a chat and the stated retention of 0.16 move into the schema', () => {
  const sqlite = openDatabase(unpack('serve-data-18'));
  onTestFinished(() => sqlite.close());
  const types = ' plan.rejected plan.failed ';
  expect(sqlite.prepare('SELECT types, chat_origin FROM subscriptions ORDER BY chat_origin').all()).toEqual([
    { types, chat_origin: null },
    { types, chat_origin: expect.stringMatching(/^http:\/\/127\.0\.0\.1:\d+$/) },
  ]);
  expect(storedRetention(sqlite)).toBe('full');
  expect(sqlite.prepare("SELECT key FROM deployment_texts WHERE key LIKE '%-cluster'").all()).toEqual([]);
});
