#!/usr/bin/env node
import './check-node.js';
import { existsSync } from 'node:fs';
import module from 'node:module';

// Compiling the modules takes half of a short command's time. Node skips the cache where it cannot write one.
module.enableCompileCache();

// A checkout runs its source. An installed package has only the bundle.
const source = new URL('../client/kubectl-restow.ts', import.meta.url);
if (existsSync(source)) {
  const packages = new Map();
  // The source names its modules by their exact paths. Looking each up on disk takes a third of the start.
  module.registerHooks({
    resolve(given, context, next) {
      // zod would load its messages in sixty languages, and Restow uses only English.
      const isZod = given === '../locales/index.js' && context.parentURL.includes('/node_modules/zod/');
      const specifier = isZod ? '../locales/en.js' : given;
      if (specifier.startsWith('.') && specifier.endsWith('.ts')) {
        const url = new URL(specifier, context.parentURL).href;
        return { url, format: 'module-typescript', shortCircuit: true };
      }
      if (!context.parentURL?.endsWith('.ts') || specifier.startsWith('.')) return next(specifier, context);
      if (!packages.has(specifier)) packages.set(specifier, next(specifier, context));
      return { ...packages.get(specifier), shortCircuit: true };
    },
  });
  import(source.href);
} else if (existsSync(new URL('../dist/package/main.mjs', import.meta.url)))
  import('../dist/package/main.mjs');
else {
  process.stderr.write(
    'restow: this package was packed without its build. Run `npm run build` in the checkout, then pack and install it again.\n',
  );
  process.exitCode = 1;
}
