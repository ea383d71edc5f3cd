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
    reason: 'Clusters with Istio or Linkerd get the step local-routing.',
    inputs: /^calls-(istio|linkerd)-/,
    kinds: ['steps'],
  },
  {
    reason: 'Plans with priced calls come from another search.',
    inputs: /^calls-plain-/,
    kinds: ['steps'],
  },
  {
    reason: 'The search decides which level of the spread gives way to a drain or repair.',
    inputs: /^full-/,
    questions: ['drain node', 'evacuate node', 'drain location', 'evacuate location'],
    kinds: ['saves more', 'more work'],
  },
  {
    // That search takes its share of this suite's low work limit. At the default, both versions prove the same repair.
    reason: 'The search decides which level of the spread gives way to a drain or repair.',
    inputs: /^snapshot-zones-2-16$/,
    questions: ['repair', 'drain location'],
    kinds: ['saves less', 'saves more', 'less spread'],
  },
  {
    // Version 0.17 puts both replicas of `gateway` on one node to save traffic, and still cannot empty their old node.
    reason:
      'No workload gives up its spread for the drain of a node whose pods exceed the room of the other nodes.',
    inputs: /^snapshot-zones-1-12$/,
    questions: ['drain location'],
    kinds: ['saves less'],
  },
  {
    reason: 'Calls through Istio or Linkerd are billed by their known route.',
    inputs: /^calls-(istio|linkerd)-/,
    kinds: ['saves more'],
  },
];
