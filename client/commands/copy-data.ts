import { Failure } from '../terminal/failure.ts';
import { UsageError } from '../terminal/flags.ts';
import type { Command } from './command.ts';
import { locationOf, readSecretFlags, STORAGE_FLAGS } from './serve.ts';

export const copyData: Command = {
  summary: 'Copy the data folder of "restow serve" into PostgreSQL',
  help: `restow copy-data [--data FOLDER] [--database URL]

Copies everything into an empty database, or nothing. Stop the server first. The folder is not changed.

  --data FOLDER   The server's data folder (default: restow-data)
  --database URL  postgres://USER:PASSWORD@HOST/DATABASE (default: RESTOW_DATABASE_URL)`,
  flags: STORAGE_FLAGS,
  async run(argv, terminal) {
    const { values, positionals } = readSecretFlags(argv, STORAGE_FLAGS);
    if (positionals.length > 0) throw new UsageError('expected no arguments. Use --data and --database.');
    const { data, database, name } = await locationOf(values, terminal.env['RESTOW_DATABASE_URL']);
    if (database === undefined) throw new UsageError('expected --database or RESTOW_DATABASE_URL');
    const copy = await import('../../server/postgres/copy-data.ts');
    const rows = await copy.copyData(data, database).catch((error: NodeJS.ErrnoException) => {
      throw new Failure(`cannot copy ${data} to ${name}: ${error.message || error.code}`);
    });
    terminal.say(`Copied ${rows} rows from ${data} to ${name}.`);
    return 0;
  },
};
