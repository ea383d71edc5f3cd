import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

// The simulated clock needs a process of its own.
test.each([
  ["the commands and the agent respect people's marks, and end their own", 'stories'],
  ['a plan keeps its rules until the last pod has moved', 'rules'],
  ['a run ends on time, nearer its goal and within its limits', 'endings,runs'],
])('%s', (_, part) => {
  const argv = [join(import.meta.dirname, 'run.ts'), '--only', part];
  const { stdout, stderr } = spawnSync(process.execPath, argv, { encoding: 'utf8', timeout: 110_000 });
  expect(stdout + stderr).toMatch(/^[1-9]\d* passed, 0 failed$/m);
});
