/** `npm run openapi`: writes openapi/openapi.json from the routes; with --check it only says whether it is stale. --exact prints the exact document. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeApi, describeExactApi } from '../src/api/openapi/document.ts';
import { createApp } from '../src/app.ts';

const file = join(import.meta.dirname, '../openapi/openapi.json');

/** The text of openapi/openapi.json, generated from the current routes. */
export function openapiText(kind: 'portable' | 'exact' = 'portable'): string {
  const none = () => {
    throw new Error('this script serves only the OpenAPI document');
  };
  const app = createApp({
    db: undefined,
    keys: 'on',
    solve: none,
    wakeJobs: none,
    wakeEvents: none,
    explain: none,
    solverVersion: '',
    assets: { fetch: none },
    fetch: none,
    log: none,
    now: none,
    newId: none,
  });
  return `${JSON.stringify((kind === 'exact' ? describeExactApi : describeApi)(app), null, 2)}\n`;
}

if (import.meta.main) {
  if (process.argv.includes('--exact')) process.stdout.write(openapiText('exact'));
  else if (!process.argv.includes('--check')) writeFileSync(file, openapiText());
  else if (readFileSync(file, 'utf8') !== openapiText()) {
    console.error('openapi/openapi.json is stale: npm run openapi');
    process.exitCode = 1;
  }
}
