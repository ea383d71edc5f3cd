import { expect, test } from 'vitest';
import { withConfig } from '../../client/input/settings-file.ts';
// What 90777d15, f82c0e83, 92f5bc2e, 31aedf03, 31323e74, cea6a80c and f38d2718 read from files with their settings. Never regenerate any of them.
import of03 from './settings-5.json' with { type: 'json' };
import of04 from './settings-6.json' with { type: 'json' };
import of05 from './settings-7.json' with { type: 'json' };
import of06 from './settings-8.json' with { type: 'json' };
import of07 from './settings-9.json' with { type: 'json' };
import of08 from './settings-10.json' with { type: 'json' };
import of09 from './settings-11.json' with { type: 'json' };

test.each([of03, of04, of05, of06, of07, of08, of09])(
  'the released $config gives the same flags and options',
  (released) => {
    expect(withConfig({ config: released.config })).toMatchObject(released);
  },
);
