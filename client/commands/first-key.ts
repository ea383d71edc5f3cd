import { resolve } from 'node:path';
import { Failure } from '../terminal/failure.ts';
import { readFlags, UsageError } from '../terminal/flags.ts';
import type { Command } from './command.ts';
import { DATA_FLAG } from './serve.ts';

const flags = { data: DATA_FLAG };

export const firstKey: Command = {
  summary: 'Create an admin API key for "restow serve"',
  help: `restow first-key [TENANT] [--data FOLDER]

Creates an admin key and prints it once. The server may be running.

  TENANT         Lowercase letters, digits and dashes (default: local, which also
                 owns the data stored while authentication was off)
  --data FOLDER  The server's data folder (default: restow-data)`,
  flags,
  async run(argv, terminal) {
    const { values, positionals } = readFlags(argv, flags);
    const [tenant = 'local', ...others] = positionals;
    if (others.length > 0 || !/^[a-z0-9][a-z0-9-]{0,62}$/.test(tenant))
      throw new UsageError('expected one tenant name of lowercase letters, digits and dashes');
    const data = resolve(values.data);
    const { createAdminKey } = await import('../../server/first-key.ts');
    const key = await createAdminKey(data, tenant).catch((error: Error) => {
      throw new Failure(`cannot create a key in ${data}: ${error.message}`);
    });
    terminal.out(`${key}\n`);
    terminal.say(`Created an admin key for tenant "${tenant}" in ${data}. It is shown only once.`);
    return 0;
  },
};
