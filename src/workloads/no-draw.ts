/** The generator found no deployment for these parameters, and there probably is none. */
export class NoDraw extends RangeError {
  override name = 'NoDraw';
  /** The parameter to change first. */
  readonly parameter: string;

  constructor(parameter: string, message: string) {
    super(message);
    this.parameter = parameter;
  }
}

/** The limit on attempts at one draw. */
const ATTEMPTS = 2000;
/** The limit on the steps of all attempts together, which take about a second. */
const STEPS = 50_000_000;

/** The attempts allowed for a draw of this many steps. */
export function attemptsOf(steps: number): number {
  return Math.max(1, Math.min(ATTEMPTS, Math.floor(STEPS / Math.max(1, steps))));
}
