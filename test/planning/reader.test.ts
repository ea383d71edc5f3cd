import { expect, test } from 'vitest';
import { markdownReport } from '../../src/planning/report/markdown.ts';
import { forAgent, forPage, inWordsOf } from '../../src/planning/report/reader.ts';
import { big, harness, small, web } from '../client/cli/harness.ts';
import { list, statefulSet } from '../kubernetes/objects.ts';

const { file, report } = harness();

test.each([
  ['--catalog --restarts replicated', 'catalog: true, policy.restarts: replicated'],
  ['(--alpha 0.001), or --alpha.', '(planning.alpha: 0.001), or planning.alpha.'],
  ['with --unpin job,empty-dir.', 'with planning.unpin: [job,empty-dir].'],
  ['--make-room --reserve rollouts makes', 'policy.makeRoom: true makes'],
  ['run restow prices --catalog.', 'run restow prices --catalog.'],
  ['web--spot and --keep-spread', 'web--spot and --keep-spread'],
])("the agent's words for %j", (text, worded) => {
  expect(inWordsOf('agent', text)).toBe(worded);
  expect(inWordsOf(undefined, text)).toBe(text);
});

test.each(['page', 'agent'] as const)('wording a text twice for the %s changes nothing', (reader) => {
  const once = inWordsOf(reader, 'a command (--open), -o patches, --catalog FILE, --unpin job or --alpha 1');
  expect(inWordsOf(reader, once)).toBe(once);
});

test("the agent's report advises its own settings, and the page its controls", async () => {
  const stuck = await report(
    file(list(big, small, statefulSet('db', ['big']), statefulSet('cache', ['small']))),
    '--reserve',
    'none',
  );
  expect(forAgent(stuck, 'report').next.message).toBe(
    "in the agent's config, set policy.allowRecreate: true",
  );
  expect(forPage(stuck).next).toMatchObject({ message: 'plan with "Allow downtime"', command: '' });
  const saving = await report(file(list(big, small, web)), '--reserve', 'none');
  expect(forAgent(saving, 'report').next.message).toContain('set mode to approve or automatic');
  for (const each of [stuck, saving, await report(file(list(big, small, web)))]) {
    expect(markdownReport(each)).toMatch(/--[a-z]/);
    expect(markdownReport(forAgent(each, 'automatic'))).not.toMatch(/--[a-z]|restow (apply|plan)/);
  }
});
