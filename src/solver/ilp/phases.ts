import type { Problem } from '../../model/problem.ts';
import type { Score } from '../levels.ts';

/**
 * What is minimised in one phase: a weighted sum of price, preferences that are not kept, communication, moves and slots. A later phase starts when the earlier
 * ones are proved, and keeps their values by a row.
 */
export interface LevelObjective {
  readonly price: number;
  readonly preferences: number;
  /** The weight of delay. */
  readonly communication: number;
  readonly traffic: number;
  readonly moves: number;
  readonly slots: number;
  /** Whether more slots are tried as long as they might help (`stop-rule.ts`). */
  readonly raise: boolean;
}

const NOTHING: Omit<LevelObjective, 'raise'> = {
  price: 0,
  preferences: 0,
  communication: 0,
  traffic: 0,
  moves: 0,
  slots: 0,
};
const PRICE: LevelObjective = { ...NOTHING, price: 1, traffic: 1, raise: true };
const PREFERENCES: LevelObjective = { ...NOTHING, preferences: 1, raise: true };
const COMMUNICATION: LevelObjective = { ...NOTHING, communication: 1, raise: true };
const MOVES: LevelObjective = { ...NOTHING, moves: 1, raise: true };
/** No plan with more slots than the best has fewer. */
const SLOTS: LevelObjective = { ...NOTHING, slots: 1, raise: false };

/**
 * The levels of the objective, then what breaks ties. Weighted with α = 0 is lexicographic, but for how much of it is
 * reported as a level. With α > 0, plans that cost the same with fewer moves and more slots than any model had are
 * not looked for.
 */
export function phasesOf({
  objective,
  alpha,
  preferences,
  communication,
}: Problem): readonly LevelObjective[] {
  if (objective === 'lexicographic')
    return [
      PRICE,
      ...(preferences ? [PREFERENCES] : []),
      ...(communication?.delay ? [COMMUNICATION] : []),
      MOVES,
      SLOTS,
    ];
  const paid: LevelObjective = {
    price: 1,
    preferences: 1,
    communication: 1,
    traffic: 1,
    moves: alpha,
    slots: alpha,
    raise: true,
  };
  return [paid, alpha === 0 ? MOVES : { ...MOVES, raise: false }, SLOTS];
}

/** How many of the phases are levels, whose values are claimed. */
export function levelCount(problem: Problem): number {
  return problem.objective === 'weighted' ? 1 : phasesOf(problem).length;
}

export function phaseValue(phase: LevelObjective, score: Score): number {
  const { traffic = 0 } = score;
  return (
    phase.price * score.price +
    phase.preferences * score.preferences +
    phase.communication * (score.communication - traffic) +
    phase.traffic * traffic +
    phase.moves * score.moves +
    phase.slots * score.slots
  );
}
