import { Failure } from '../terminal/failure.ts';
import { UsageError } from '../terminal/flags.ts';
import type { Command } from './command.ts';
import { STORAGE_FLAGS as flags, readSecretFlags, storageOf } from './serve.ts';

export const firstKey: Command = {
  summary: 'Create an admin API key for "restow serve"',
  help: `restow first-key [TENANT] [--data FOLDER | --database URL]

Creates an admin key and prints it once. The server may be running.

  TENANT          Lowercase letters, digits and dashes (default: local, which also
                  owns the data stored while authentication was off)
  --data FOLDER   The server's data folder (default: restow-data)
  --database URL  The server's PostgreSQL database (default: RESTOW_DATABASE_URL)`,
  flags,
  async run(argv, terminal) {
    const { values, positionals } = readSecretFlags(argv, flags);
    const [tenant = 'local', ...others] = positionals;
    if (others.length > 0 || !/^[a-z0-9][a-z0-9-]{0,62}$/.test(tenant))
      throw new UsageError('expected one tenant name of lowercase letters, digits and dashes');
    const { data, database, name } = await storageOf(values, argv, terminal);
    const { createAdminKey } = await import('../../server/first-key.ts');
    const key = await createAdminKey(data, tenant, database).catch((error: NodeJS.ErrnoException) => {
      throw new Failure(`cannot create a key in ${name}: ${error.message || error.code}`);
    });
    terminal.out(`${key}\n`);
    terminal.say(`Created an admin key for tenant "${tenant}" in ${name}. It is shown only once.`);
    return 0;
  },
};
