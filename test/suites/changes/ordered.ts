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
export const ORDERED_CHANGES: readonly OrderedChange[] = [];
