/** `npm run sdk [-- typescript python go]`: generates the SDKs from openapi/openapi.json. TypeScript needs only Node. */
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient } from '@hey-api/openapi-ts';
import type { Document } from '../src/api/openapi/schemas.ts';
import { retryablePosts, sdkDocument } from './document.ts';
import { goTool, OAPI_CODEGEN, PYTHON_TOOLS, pythonTools, run } from './tools.ts';

const at = (path: string): string => join(import.meta.dirname, path);

async function withFile(document: Document, generate: (file: string) => Promise<unknown>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'restow-sdk-'));
  try {
    writeFileSync(join(folder, 'openapi.json'), JSON.stringify(document));
    await generate(join(folder, 'openapi.json'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Writes sdk/typescript/src/generated. That is all a bundler needs to import sdk/typescript/src/index.ts. */
export async function generateTypeScript(): Promise<void> {
  const path = at('typescript/src/generated');
  await withFile(sdkDocument(), (input) =>
    createClient({
      input,
      output: { path, module: { extension: '.ts' } },
      logs: { level: 'silent', file: false },
      plugins: [
        '@hey-api/typescript',
        { name: '@hey-api/client-fetch', throwOnError: true },
        { name: '@hey-api/sdk', operations: { strategy: 'single', containerName: 'Operations' } },
      ],
    }),
  );
  writeFileSync(
    join(path, 'retryable.ts'),
    `export const RETRYABLE_POST = ${new RegExp(retryablePosts())};\n`,
  );
}

async function typescript(): Promise<void> {
  await generateTypeScript();
  await run(process.execPath, [at('../node_modules/typescript/bin/tsc'), '-p', at('typescript')]);
}

async function python(): Promise<void> {
  const generator = join(await pythonTools(PYTHON_TOOLS), 'openapi-python-client');
  const output = at('python/restow/generated');
  const document = sdkDocument((schema) => {
    // A Python enum would raise on a value that a later server adds. Single values tell union members apart.
    if (schema.enum && schema.enum.length > 1) delete schema.enum;
  });
  const flags = ['--meta', 'none', '--config', 'generator.yaml', '--overwrite', '--fail-on-warning'];
  await withFile(document, (file) =>
    run(generator, ['generate', '--path', file, '--output-path', output, ...flags], at('python')),
  );
  writeFileSync(join(output, 'retryable.py'), `RETRYABLE_POST = "${retryablePosts()}"\n`);
}

async function go(): Promise<void> {
  const generator = await goTool(OAPI_CODEGEN);
  const document = sdkDocument((schema) => {
    if (schema.type === 'number') schema['format'] = 'double';
    if (Array.isArray(schema.type) && schema.type.includes('number'))
      Object.assign(schema, { type: 'string', 'x-go-type': 'Decimal' });
  });
  delete document.webhooks;
  // A first parameter would change the signatures of these methods. `PlanFiles` takes their settings.
  for (const path of ['/v1/plans', '/v1/scores']) document.paths[path]['post'].parameters = [];
  await withFile(document, (file) => run(generator, ['-config', 'generator.yaml', file], at('go')));
  writeFileSync(
    at('go/retryable.gen.go'),
    `package restow\n\nconst retryablePostPattern = "${retryablePosts()}"\n`,
  );
}

const BUILDS = new Map(Object.entries({ typescript, python, go }));

export async function buildSdk(language: string): Promise<void> {
  const build = BUILDS.get(language);
  if (!build) throw new Error(`unknown language; expected ${[...BUILDS.keys()].join(', ')}`);
  await build();
  copyFileSync(at('../LICENSE'), at(`${language}/LICENSE`));
}

if (import.meta.main) {
  for (const language of process.argv.length > 2 ? process.argv.slice(2) : BUILDS.keys()) {
    try {
      await buildSdk(language);
      console.log(`Built sdk/${language}`);
    } catch (error) {
      console.error(`${language}: ${(error as Error).message}`);
      process.exitCode = 1;
    }
  }
}
