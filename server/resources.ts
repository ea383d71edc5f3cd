import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Finds a file or folder that ships with the server: beside the bundle, or at the root of a checkout. */
export function resourcePath(name: string): string {
  for (let folder = import.meta.dirname; ; folder = dirname(folder)) {
    const path = join(folder, name);
    const isPackageRoot = existsSync(join(folder, 'package.json')) || folder === dirname(folder);
    if (isPackageRoot || existsSync(path)) return path;
  }
}

/** The entry point of a thread, as source or bundled. */
export function threadPath(name: string): string {
  return resourcePath(`${name}.${import.meta.url.endsWith('.ts') ? 'ts' : 'mjs'}`);
}
