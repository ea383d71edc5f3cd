import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { Config } from '../../client/agent/config.ts';

test("the agent accepts the guide's local configuration", () => {
  const text = /echo '(.*)' > agent.yaml/.exec(readFileSync('docs/guides/agent.md', 'utf8'))?.[1] ?? '';
  expect(Config.parse(parse(text))).toMatchObject({ mode: 'report' });
});

test("the guide's command that allows restarts also lets the agent see a slow start", () => {
  const commands = readFileSync('docs/guides/agent.md', 'utf8').match(/--set \S*policy\.restarts=\S*/g);
  expect(commands).toEqual([expect.stringContaining('podEvents.enabled=true')]);
});

test.each(['docs/guides/agent.md', 'charts/restow/templates/NOTES.txt'])(
  'the stop switch in %s has a field manager that Flux does not take over',
  (file) => {
    const commands = readFileSync(file, 'utf8').match(/kubectl annotate .*paused=true.*/g);
    expect(commands).toEqual([expect.stringMatching(/--field-manager=(?!kubectl)/)]);
  },
);
