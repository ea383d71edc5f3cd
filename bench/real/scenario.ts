import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** Runs `bench/real.ts` on one drawn cluster for each size in `nodes`, with the other flags as they are. */
export function runScenario(
  kind: 'daily' | 'still',
  { nodes, seed, ...others }: { nodes: string; seed: string; [flag: string]: string | number | undefined },
): void {
  const sizes = nodes.split(',').map((size) => Number.parseInt(size, 10));
  const clusters = sizes.map((size) => `${kind}:${Number(seed) + size}:${size}`).join();
  const flags = Object.entries({ ...others, clusters }).map(([flag, value]) => `--${flag}=${value}`);
  const script = join(import.meta.dirname, '../real.ts');
  process.exitCode = spawnSync(process.execPath, [script, ...flags], { stdio: 'inherit' }).status ?? 1;
}
