import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..');
const STAMP = 'node_modules/.web-build.json';

function hashOf(files: readonly string[], root: string): string {
  const hash = createHash('sha256');
  for (const file of files) hash.update(`${file}\0`).update(readFileSync(join(root, file)));
  return hash.digest('hex');
}

/** Whether all inputs and outputs of the last build are unchanged. */
export function isCurrent(root = ROOT): boolean {
  try {
    const { files, hash } = JSON.parse(readFileSync(join(root, STAMP), 'utf8'));
    return hash === hashOf(files, root);
  } catch {
    return false;
  }
}

/** @param files relative to the root */
export function recordBuild(files: readonly string[], root = ROOT): void {
  writeFileSync(join(root, STAMP), JSON.stringify({ files, hash: hashOf(files, root) }));
}
