import { createHash } from 'node:crypto';
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import type { Terminal } from '../terminal/terminal.ts';

const CACHE_MS = 24 * 3_600_000;

export interface LookupOptions {
  /** A mirror that replaces the hosts of the cloud's sources. */
  readonly url: string | undefined;
  readonly offline: boolean;
  readonly refresh: boolean;
  readonly env: Terminal['env'];
}

export interface Download<T> {
  readonly title: string;
  /** Everything that the result depends on. */
  readonly key: unknown;
  readonly schema: z.ZodType<T>;
  readonly fetch: () => Promise<T>;
}

/** A download that is kept for a day. After a failure, which is a warning, an older copy serves. */
export async function cached<T>(
  { title, key, schema, fetch }: Download<T>,
  { env, offline, refresh }: LookupOptions,
  warn: (text: string) => void,
): Promise<T | undefined> {
  const file = join(
    env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'),
    'restow',
    `prices-${createHash('sha256').update(JSON.stringify(key)).digest('hex').slice(0, 16)}.json`,
  );
  const read = async (): Promise<{ time: Date; value: T }> => ({
    time: (await stat(file)).mtime,
    value: schema.parse(JSON.parse(await readFile(file, 'utf8'))),
  });
  const copy = await read().catch(() => undefined);
  if (copy && !refresh && Date.now() - copy.time.getTime() < CACHE_MS) return copy.value;
  if (!offline)
    try {
      const value = await fetch();
      await mkdir(dirname(file), { recursive: true })
        .then(() => writeFile(file, JSON.stringify(value)))
        .catch((error: Error) => warn(`Prices were not cached: ${error.message}`));
      return value;
    } catch (error) {
      warn(
        `No prices from ${title}: ${error instanceof z.ZodError ? 'the response has an unknown format' : (error as Error).message}`,
      );
    }
  if (copy) warn(`Using prices for ${title} cached on ${copy.time.toISOString().slice(0, 10)}.`);
  return copy?.value;
}
