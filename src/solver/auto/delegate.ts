import type { Strategy } from '../core/strategy.ts';
import { boundsWithFinalRules } from '../objective/objective.ts';
import type { Context, StageEnd } from './context.ts';
import { offer, raiseBounds, type State } from './state.ts';

/** Work units that a named strategy gets in one stage: a share of what its phase has spent, within these limits. */
const SLICE_SHARE = 0.08;
const SMALLEST_SLICE = 200;
const LARGEST_SLICE = 500_000;

export interface Delegation {
  readonly strategy: Strategy;
  start(): Uint8Array;
  /** Work units that its first iteration is expected to take. */
  readonly firstIteration: number;
  /** Whether it can tell which options keep the plan from being better. */
  readonly isProver?: boolean;
}

/**
 * One slice of a named strategy, whose plan and bounds are shared. Its iterations cannot be paused, so the work that the slice
 * may take is charged before it starts, and what is left of that pays for the next one.
 */
export async function* delegate(
  { problem, engine }: Context,
  state: State,
  { strategy, start, firstIteration, isProver }: Delegation,
): AsyncGenerator<number, StageEnd, void> {
  const before = state.delegate ?? { state: start(), largest: firstIteration, credit: 0 };
  const slice = Math.min(
    LARGEST_SLICE,
    Math.max(SMALLEST_SLICE, 10 * problem.groups, Math.floor(SLICE_SHARE * state.effort.spent)),
  );
  const paid = Math.max(before.credit, slice + before.largest);
  yield paid - before.credit;
  const result = await strategy.step(problem, before.state, slice, engine);
  yield* offer(problem, state, result.best);
  // Named strategies know only the listed nodes, so their bounds say nothing about the rest of a catalogue.
  if (!problem.unlisted) raiseBounds(state, boundsWithFinalRules(problem, result));
  if (isProver) state.isProverDone = result.done;
  if (isProver && result.proved) state.binding = result.binding;
  if (result.engineFailed !== undefined) state.engineFailed ??= result.engineFailed;
  state.delegate = {
    state: result.state,
    largest: Math.max(before.largest, result.work - slice),
    credit: Math.max(0, paid - result.work),
  };
  return { isLast: result.done, work: Math.max(0, result.work - paid) };
}
