import type { Difference } from './differences.ts';
import type { Question } from './questions.ts';

export interface OrderedChange {
  /** The change, as the changelog words it. */
  readonly reason: string;
  /** Matches the names of inputs. */
  readonly inputs: RegExp;
  /** By default, all questions. */
  readonly questions?: readonly Question[];
  readonly kinds: readonly Difference['kind'][];
}

/** Differences from the previous release that the changelog lists. Empty this list when a release is recorded. */
export const ORDERED_CHANGES: readonly OrderedChange[] = [
  {
    reason: 'The room for an outage has a margin that depends only on the nodes that stay',
    inputs: /^(calls-|dump-gke-|sheet-(no-period|yen)-)/,
    kinds: ['saves less', 'saves more', 'steps'],
  },
  {
    // The margin keeps every node of these clusters, so no move happens to spread a workload.
    reason: 'The room for an outage has a margin that depends only on the nodes that stay',
    inputs: /^(dump-gke-3|sheet-no-period)-1$/,
    kinds: ['less spread'],
  },
  {
    reason: 'A full cluster can replace its nodes by cheaper ones',
    inputs: /^full-/,
    questions: ['plan'],
    kinds: ['steps'],
  },
  {
    reason: 'After a plan with restarts, auto searches again',
    inputs: /^sheet-(hourly|semicolons)-/,
    questions: ['plan'],
    kinds: ['steps'],
  },
];
