import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withConfig } from '../../client/input/settings-file.ts';
import { releasesFrom } from './releases.ts';

test.each(releasesFrom('0.3'))('the settings of $commit give the same flags and options', ({ number }) => {
  // What the release read from its settings file. Never regenerate it.
  const released = JSON.parse(readFileSync(`test/released/settings-${number}.json`, 'utf8'));
  expect(withConfig({ config: released.config })).toMatchObject(released);
});
