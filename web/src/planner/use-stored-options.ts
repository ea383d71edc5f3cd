import { useEffect } from 'preact/hooks';
import { isSame } from '../../../src/planning/settings/combine.ts';
import { quickApi } from '../api/session.ts';
import { useQuery } from '../api/use-query.ts';
import { type Draft, rebased } from './draft.ts';
import { inFullForm, type Settings } from './settings.ts';
import { keptDraft } from './use-draft.ts';
import type { Run } from './use-planner.ts';

const POLL_MS = 5_000;

/**
 * Keeps a question's draft on top of the options that its deployment has now.
 * @returns `run` itself, unless those have changed since. Then a copy with them, for the next plan.
 */
export function useStoredOptions(
  run: Run | undefined,
  setDraft: (draft: Draft, stored: Settings) => void,
): Run | undefined {
  const name = run?.input.deployment;
  const { data: options } = useQuery(
    async () => (name ? inFullForm((await quickApi().getOptions({ path: { name } })).data) : undefined),
    [name],
    name ? POLL_MS : undefined,
  );
  useEffect(() => {
    const kept = name && keptDraft(name);
    if (kept && options && !isSame(kept.stored, options))
      setDraft(rebased(kept.draft, kept.stored, options), options);
  }, [options]);
  return run && options && !isSame(run.cluster.options, options)
    ? { ...run, cluster: { ...run.cluster, options } }
    : run;
}
