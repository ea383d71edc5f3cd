/** Tells what a sweeper leaves to a client, because it may write only in some namespaces. */

import { someOf } from '../../../src/model/values/prose.ts';
import { stopsFirst } from '../groups/group.ts';
import type { Journal } from '../journal/journal.ts';

export type Run = Pick<Journal, 'progress' | 'underWay'>;

/** The namespaces whose moves the sweeper's clean-up has left as they were. */
export function unsweptNamespaces(run: Run): string[] {
  return isSwept(run) ? surgingNamespaces(run) : [];
}

export function unsweptText(namespaces: readonly string[]): string {
  return `the moves in ${someOf(namespaces)} are not undone, because the sweeper has no permissions there`;
}

/** Whether the sweeper has finished with the run, and no client has taken it over since. */
export function isSwept({ progress }: Run): boolean {
  return progress.sweptIn === progress.epoch;
}

/** Where the batch under way starts replacements beside their originals. */
export function surgingNamespaces({ progress, underWay }: Run): string[] {
  const groups = progress.stage === undefined ? [] : (underWay?.groups ?? []);
  return [
    ...new Set(groups.filter(({ method }) => !stopsFirst(method)).map(({ namespace }) => namespace)),
  ].sort();
}
