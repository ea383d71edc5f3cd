/** `npm run build`: the command, the library and its types, in `dist/package`. */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundle, ROOT } from './bundle.ts';

const folder = join(ROOT, 'dist/package');
await bundle(folder, { index: 'client/library.ts' });
execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '-p', 'tsconfig.package.json'], {
  cwd: ROOT,
  stdio: 'inherit',
});
// Node's module resolution needs `.js` in declarations, where tsc leaves `.ts` or no extension.
for (const name of globSync('types/**/*.d.ts', { cwd: folder })) {
  const file = join(folder, name);
  const text = readFileSync(file, 'utf8').replaceAll(/(['"]\.[^'"]*)\.ts(['"])/g, '$1.js$2');
  writeFileSync(file, text.replaceAll(/kubernetes-types\/[\w/]+/g, '$&.js'));
}
