import { expect, test } from 'vitest';
import { withConfig } from '../../client/input/settings-file.ts';
// What 90777d15 read from a file with its settings. Never regenerate either file.
import released from './settings-5.json' with { type: 'json' };

test('a released settings file gives the same flags and options', () => {
  expect(withConfig({ config: 'test/released/settings-5.yaml' })).toMatchObject(released);
});
