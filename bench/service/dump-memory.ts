/** `node --max-old-space-size=MB bench/service/dump-memory.ts [PODS]`: whether a dump converts within a heap limit. */
import { validate } from '../../src/api/http/body.ts';
import { readDumpBody } from '../../src/api/snapshots/dump-body.ts';
import { readSnapshotRequest } from '../../src/api/snapshots/snapshot-request.ts';
import { largeDump } from '../../test/api/large-dump.ts';
// Loaded so that the heap holds the service's code and schemas, too.
import '../../src/app.ts';

const WORKER_BUDGET = 30 * 2 ** 20;

const pods = Number(process.argv[2] ?? 5_000);
const body = await readDumpBody(new Request('http://localhost', largeDump(pods)), WORKER_BUDGET);
const response = JSON.stringify(validate(body, readSnapshotRequest));
let bytes = 0;
for await (const chunk of largeDump(pods).body) bytes += chunk.length;
console.log(`${pods} pods: ${Math.round(bytes / 1e6)} MB in, ${Math.round(response.length / 1e3)} KB out`);
