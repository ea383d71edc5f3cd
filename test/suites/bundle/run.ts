/** `npm run suite -- bundle`: checks the script that Cloudflare would get. The last line is `N passed, N failed`. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { withSourcePositions } from '../../../scripts/source-position.ts';
import { buildWorker, startWorker } from './deployed.ts';

/** An isolate keeps its script in memory. */
const MAX_CHARACTERS = 4_000_000;

const folder = buildWorker();
const script = readFileSync(join(folder, 'worker.js'), 'utf8');

async function keepsPlan(route: string): Promise<void> {
  const [solved, left] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const { url, runtime } = await startWorker(folder, join(import.meta.dirname, 'held-writes.js'), () => {
    solved.resolve();
    return left.promise;
  });
  try {
    // With free traffic, the report has no further step, so it solves one plan.
    const shop = JSON.parse(readFileSync('examples/shop/snapshot.json', 'utf8'));
    const body = JSON.stringify({ ...shop, trafficPrices: [] });
    const first = request(url + route, { method: 'POST' }, ({ statusCode }) =>
      solved.reject(new Error(`answered ${statusCode} without storing a plan`)),
    );
    first.on('error', solved.reject).end(body);
    await solved.promise;
    // The local runtime takes a plain close for half a close. It has seen the reset once it has answered later requests.
    first.socket?.resetAndDestroy();
    for (let i = 0; i < 3; i++) await (await fetch(`${url}/healthz`)).text();
    left.resolve();
    const stored = (await runtime.getD1Database('DB')).prepare('SELECT id FROM plans');
    for (let i = 0; i < 100 && !(await stored.first()); i++) await sleep(100);
    const retry = await fetch(url + route, { method: 'POST', body });
    assert.equal(retry.headers.get('Restow-Cache'), 'hit');
  } finally {
    await runtime.dispose();
  }
}

const checks: Record<string, () => unknown> = {
  'the script is small': () => assert.ok(script.length < MAX_CHARACTERS, `${script.length} characters`),
  'the script is Latin-1, which V8 stores at one byte for each character'() {
    const at = script.search(/[\u0100-\uffff]/);
    assert.equal(at, -1, `write this character as \\uXXXX: ${script.slice(at, at + 60)}`);
  },
  'the source map resolves a position'() {
    const lines = script.slice(0, script.indexOf('"RateLimit-Policy",')).split('\n');
    const logged = `at f (worker.js:${lines.length}:${lines[lines.length - 1].length + 1})`;
    const [, file, line] =
      /(src\/.*):(\d+):\d+\)$/.exec(withSourcePositions(logged, join(folder, 'worker.js.map'))) ?? [];
    assert.match(readFileSync(file, 'utf8').split('\n')[Number(line) - 1], /RateLimit-Policy/);
  },
  'a plan whose caller has left is cached': () => keepsPlan('/v1/plans'),
  "a report's plan whose caller has left is cached": () => keepsPlan('/v1/reports'),
};

let failed = 0;
for (const [name, check] of Object.entries(checks))
  try {
    await check();
    console.log(`ok     ${name}`);
  } catch (error) {
    failed++;
    console.log(`FAILED ${name}\n${(error as Error).stack}`);
  }
console.log(`${Object.keys(checks).length - failed} passed, ${failed} failed`);
process.exitCode = failed > 0 ? 1 : 0;
