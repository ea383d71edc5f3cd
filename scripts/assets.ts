/** Puts the web page and Swagger UI into public/, which is git-ignored. Vitest calls setup() too. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { isCurrent } from '../web/build-cache.ts';

const files = ['swagger-ui.css', 'swagger-ui-bundle.js', 'favicon-32x32.png', 'LICENSE', 'NOTICE'];

export function setup(): void {
  const source = dirname(createRequire(import.meta.url).resolve('swagger-ui-dist/package.json'));
  const target = join(import.meta.dirname, '../public/swagger-ui');
  mkdirSync(target, { recursive: true });
  for (const file of files) {
    const [from, to] = [join(source, file), join(target, file)];
    // A running server may be reading the copy.
    if (!existsSync(to) || !readFileSync(from).equals(readFileSync(to))) cpSync(from, to);
  }
  // In its own process, because Vite reads and changes NODE_ENV.
  if (!isCurrent())
    execFileSync(process.execPath, [join(import.meta.dirname, '../web/build.ts')], {
      stdio: ['ignore', 2, 2],
      env: { ...process.env, NODE_ENV: 'production' },
    });
}

if (import.meta.main) setup();
