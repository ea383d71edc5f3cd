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
    reason: 'No level of the spread blocks a drain or an evacuation.',
    inputs: /^(dump-(gke-2-4|aks-2-5)|snapshot-(clouds-2-(1|9|17)|hosters-2-10|racks-2-11|zones-1-12))$/,
    questions: ['drain location', 'evacuate location'],
    kinds: ['saves more'],
  },
  {
    reason: 'A workload in several regions or clouds stays in two of each.',
    inputs: /^snapshot-zones-(2-0|3-4)$/,
    kinds: ['saves less'],
  },
  {
    reason: 'No saving or cost rests on a guessed traffic price.',
    inputs: /^snapshot-hosters-(2-2|3-6)$/,
    questions: ['evacuate location'],
    kinds: ['saves less', 'saves more'],
  },
];
