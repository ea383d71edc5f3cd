/**
 * `npm run suite -- pairs [KEY…]` plans pairs of settings, and tests the laws of `laws.ts`. Some pairs also go through
 * every route, and some have each figure of their report planned again. A key such as "dump drain:zone+restarts" gets
 * all three tests. Each core takes a shard of the requests.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';

/** Each shard has a server, and plans the single settings again, so more of them gain little. */
const MOST_SHARDS = 4;

const shards = Math.min(availableParallelism(), MOST_SHARDS);
const tally = { passed: 0, failed: 0 };

async function runShard(shard: number): Promise<void> {
  const args = ['--shard', String(shard), '--shards', String(shards), ...process.argv.slice(2)];
  const child = fork(join(import.meta.dirname, 'shard.ts'), args);
  child.on('message', (outcome: keyof typeof tally) => tally[outcome]++);
  const [status] = await once(child, 'close');
  if (status !== 0) tally.failed++;
}

await Promise.all(Array.from({ length: shards }, (_, shard) => runShard(shard)));
console.log(`${tally.passed} passed, ${tally.failed} failed`);
process.exitCode = tally.failed > 0 ? 1 : 0;
