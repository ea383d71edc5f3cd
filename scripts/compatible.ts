/** `npm run test:compatible`: fails on any breaking change against openapi/released.json, the API of the last release. Needs Go. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { goTool, run } from '../sdk/tools.ts';
import { type Document, operationsOf } from '../src/api/openapi/schemas.ts';
import { openapiText } from './openapi.ts';

interface Change {
  id: string;
  operationId: string;
  text: string;
}

/** The API documents that responses may gain enum values. */
const GROWTH = 'response-property-enum-value-added';

const folder = mkdtempSync(join(tmpdir(), 'restow-compatible-'));
process.once('exit', () => rmSync(folder, { recursive: true }));
const released: Document = JSON.parse(
  readFileSync(join(import.meta.dirname, '../openapi/released.json'), 'utf8'),
);
const current = openapiText('exact');
writeFileSync(join(folder, 'released.json'), JSON.stringify(released));
writeFileSync(join(folder, 'current.json'), current);
const oasdiff = await goTool('github.com/oasdiff/oasdiff@v1.39.0');
const report = await run(
  oasdiff,
  ['changelog', 'released.json', 'current.json', '--level', 'ERR', '--format', 'json'],
  folder,
);
const changes = (JSON.parse(report) as Change[]).filter(({ id }) => id !== GROWTH);

const idsOf = ({ paths }: Document) => new Set(operationsOf(paths).map(({ operationId }) => operationId));
for (const operationId of idsOf(released).difference(idsOf(JSON.parse(current))))
  changes.push({ id: 'operation-id', operationId, text: 'the operationId was removed' });

for (const { operationId, text } of changes) console.error(`${operationId}: ${text}`);
const broken = new Set(changes.map(({ operationId }) => operationId));
console.log(`${idsOf(released).difference(broken).size} passed, ${broken.size} failed`);
if (broken.size > 0) process.exitCode = 1;
