import type { RunContext } from '../context.ts';
import type { Journal } from '../journal/journal.ts';
import { pause } from '../journal/paused.ts';
import { Claims } from './run-once.ts';

/**
 * Runs the user's command for a node at most once, even if the client is killed meanwhile.
 * @throws Paused when it fails
 */
export async function runForNode(
  { journal, lease }: Pick<RunContext, 'journal' | 'lease'>,
  claims: Claims,
  key: string,
  command: string,
  variables: Readonly<Record<string, string>>,
): Promise<void> {
  const { code, last } = await claims.run(
    key,
    command,
    { RESTOW_RUN: journal.progress.run, ...variables },
    () => lease.assert(),
  );
  if (code === 0) return;
  const how = code === 'unknown' ? 'was killed: check the node, then abort' : `exited with code ${code}`;
  await pause(journal, `the command for ${variables['RESTOW_NODE']} ${how}${last ? `: ${last}` : ''}`);
}

/** Journals where commands are recorded before the first one runs. @returns undefined when that was on another machine */
export async function claimsOf(
  journal: Journal,
  field: 'claims' | 'openClaims',
): Promise<Claims | undefined> {
  const name = journal.progress[field];
  if (name !== undefined) return Claims.find(name);
  const claims = Claims.begin();
  await journal.write({ [field]: claims.name });
  return claims;
}
