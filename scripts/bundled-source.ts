/**
 * Gives the API tests `src` as one bundle, which workerd loads itself, as it does when deployed. Vitest would transform
 * and send its modules one by one, and turn every use of an import into the call of a getter.
 */
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'vite';

const ROOT = join(import.meta.dirname, '..');
const ENTRY = '\0source';
const FILE = 'bundled-source.mjs';

/** Tells the Workers plugin to leave the bundle to workerd. */
export const BUNDLE_RULE = { type: 'ESModule' as const, include: [`**/${FILE}`] };

/** The bundle exports each module under its path. @returns its file, and the names that each module exports */
async function bundle(modules: ReadonlySet<string>): Promise<{ file: string; names: Map<string, string[]> }> {
  const folder = mkdtempSync(join(tmpdir(), 'restow-source-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  const names = new Map<string, string[]>();
  const entry: Plugin = {
    name: 'source-entry',
    enforce: 'pre',
    resolveId: {
      filter: { id: /^\0source$|\.wasm$/ },
      handler: (id, importer = '') =>
        id === ENTRY ? id : { id: resolve(importer, '..', id), external: 'absolute' },
    },
    load: {
      filter: { id: /^\0source$/ },
      handler: () =>
        Array.from(modules, (path) => JSON.stringify(path))
          .map((path) => `export * as ${path} from ${path};`)
          .join('\n'),
    },
    buildEnd() {
      for (const path of modules) names.set(path, this.getModuleInfo(path)?.exports ?? []);
    },
  };
  await build({
    root: ROOT,
    configFile: false,
    logLevel: 'error',
    publicDir: false,
    plugins: [entry],
    ssr: { noExternal: true, target: 'webworker', resolve: { conditions: ['workerd', 'worker', 'browser'] } },
    build: {
      ssr: true,
      target: 'esnext',
      outDir: folder,
      rolldownOptions: {
        input: ENTRY,
        external: /^(cloudflare|node):/,
        treeshake: false,
        output: { entryFileNames: FILE, codeSplitting: false, comments: false },
      },
    },
  });
  return { file: join(folder, FILE), names };
}

/** Replaces each module of `src` with its part of the bundle, which is built when a test first needs it. */
export function bundledSource(): Plugin {
  const modules = new Set(globSync('src/**/*.ts', { cwd: ROOT }).map((path) => join(ROOT, path)));
  // A test that builds an app of its own needs the product's copy of Hono.
  modules.add(fileURLToPath(import.meta.resolve('@hono/zod-openapi')));
  let built: ReturnType<typeof bundle> | undefined;
  return {
    name: 'bundled-source',
    // A global setup runs in Node, and has an environment of its own.
    applyToEnvironment: ({ name }) => name === 'ssr',
    enforce: 'pre',
    async load(id) {
      if (!modules.has(id)) return;
      built ??= bundle(modules);
      const { file, names } = await built;
      return [
        `import { ${JSON.stringify(id)} as _part } from ${JSON.stringify(file)};`,
        ...(names.get(id) ?? []).map((name) =>
          name === 'default' ? 'export default _part.default;' : `export const ${name} = _part.${name};`,
        ),
      ].join('\n');
    },
  };
}
