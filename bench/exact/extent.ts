/** How much of a part runs. */
export interface Extent {
  /** The number of instances for each number of locations. */
  instances: number;
  /** How many of them are also solved with α = 0 and lexicographically. */
  objectives: number;
  /** How many of them the other solvers get. */
  compared: number;
  /** Processor seconds of the other solvers; of ours as well at 100 × 27. */
  seconds: number;
  /** Work units of ours otherwise: about a microsecond each. */
  work: number;
}

export const PARTS = ['scip', 'small', 'large', 'planted', 'packing'] as const;
type Extents = Record<(typeof PARTS)[number], Extent>;

const MINUTE = 60_000_000;

/** The paper's extent. `--full` also solves every small instance with the other objectives. */
export const WHOLE: Extents = {
  scip: { instances: 10, objectives: 0, compared: 10, seconds: 600, work: 0 },
  small: { instances: 100, objectives: 10, compared: 10, seconds: 60, work: MINUTE },
  large: { instances: 10, objectives: 0, compared: 1, seconds: 60, work: 0 },
  planted: { instances: 20, objectives: 0, compared: 20, seconds: 0, work: MINUTE / 6 },
  packing: { instances: 80, objectives: 0, compared: 80, seconds: 60, work: MINUTE },
};

/** About a minute in all. */
export const QUICK: Extents = {
  scip: { ...WHOLE.scip, instances: 0 },
  small: { instances: 3, objectives: 1, compared: 1, seconds: 5, work: 3_000_000 },
  large: { instances: 1, objectives: 0, compared: 0, seconds: 5, work: 0 },
  planted: { instances: 4, objectives: 0, compared: 4, seconds: 0, work: 2_000_000 },
  packing: { instances: 8, objectives: 0, compared: 8, seconds: 5, work: 2_000_000 },
};
