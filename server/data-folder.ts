import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const DATABASE_FILE = 'restow.sqlite';
export const KEY_FILE = 'admin-key';

/** Keeps a data folder out of a repository. It names the files, because the folder may also hold others. */
const IGNORED = ['.gitignore', `${DATABASE_FILE}*`, 'server.lock', `${KEY_FILE}*`, 'restow-re*/'];

/**
 * Creates a folder for keys and secrets, which neither other users nor git take.
 * @param others further names for git to ignore
 */
export function createDataFolder(folder: string, others: readonly string[] = []): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  try {
    writeFileSync(join(folder, '.gitignore'), `${[...IGNORED, ...others].join('\n')}\n`, {
      flag: 'wx',
      mode: 0o600,
    });
  } catch {
    // The folder has such a file already, or its disk is full.
  }
}
