import { type Asked, goalOf, isStated } from '../options/goals.ts';

/** The parts of a plan that list what it leaves undone. */
interface Outcome {
  readonly options: Asked;
  readonly violations?: readonly unknown[] | undefined;
  readonly unmet?: readonly unknown[] | undefined;
  readonly unreached?: readonly unknown[] | undefined;
  readonly room?: { readonly unplaced: readonly unknown[] } | undefined;
  readonly facts?: { readonly refusesPods?: boolean | undefined } | undefined;
}

/** Whether a plan does all that its request demands. Undefined for a request that only asks for an improvement. */
export function goalMet({
  options,
  violations,
  unmet,
  unreached,
  room,
  facts,
}: Outcome): boolean | undefined {
  // An empty target is not echoed, but its strategy is.
  const hasTarget = options.strategy === 'target';
  const hasDemand = (['drain', 'evacuate', 'repair', 'makeRoom'] as const).some((goal) =>
    isStated(goal, options[goal]),
  );
  if (goalOf(options) === 'rebalance' || !(hasDemand || hasTarget)) return undefined;
  // A policy's moves, and the room that a plan merely keeps for pending pods, are no demands.
  const undone = [violations, unmet, hasTarget ? unreached : [], options.makeRoom ? room?.unplaced : []];
  return !undone.some((list) => list?.length) && !(options.makeRoom && facts?.refusesPods);
}
