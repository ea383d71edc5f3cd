/** Decides whether moves can help a missed target. Times are microseconds. */

export const HOLDS = {
  'below-floor': 'It makes no call that is slower than the latency floor, so moves cannot help.',
  'not-network': 'Its calls are too fast to explain the miss.',
  'no-help':
    'The last run did not bring it within reach. It triggers no plan until delays or placement get worse.',
  'no-moves':
    'The last plan found no move that helps within the rules, such as the cooldown, the reserve and zone balance.',
} as const;
export type Hold = keyof typeof HOLDS;

/** A request is taken to make each call at most this often in a row. */
const MOST_REPEATS = 20;
/** A smaller rise of the delay is jitter. */
const JITTER = 0.25;

/** A missed target at one moment. */
export interface Reading {
  readonly observed: number;
  /** The mean round trips beyond the floor, summed over its calls. */
  readonly delay: number;
}

/** The last plan for a target that has not been met since, and the reading that triggered it. */
export interface Attempt extends Reading {
  readonly plan: string;
  /** The runs for this miss before that plan. */
  readonly runs: number;
  /** The least delay since the plan was run. */
  readonly settled?: number;
}

/** What is remembered of a missed target until it is met. */
export interface Miss {
  readonly attempt?: Attempt | undefined;
  readonly hold?: Hold | undefined;
}

export interface Evidence extends Reading {
  readonly most: number;
  /** The slowest round trips of its calls beyond the floor, summed. Undefined if that does not limit what a plan gains. */
  readonly slowest: number | undefined;
  /** Whether the attempt's plan was run. */
  readonly hasRun: boolean;
}

/** @returns the miss with a hold, or else with an attempt for the new plan */
export function judgeMiss({ attempt }: Miss, now: Evidence, plan: string): Miss {
  const { observed, delay, most, slowest } = now;
  const hasRun = attempt && (now.hasRun || attempt.settled !== undefined);
  const ran = hasRun ? { ...attempt, settled: Math.min(attempt.settled ?? attempt.delay, delay) } : undefined;
  if (slowest !== undefined && MOST_REPEATS * slowest < observed - most)
    return { attempt: ran ?? attempt, hold: slowest === 0 ? 'below-floor' : 'not-network' };
  const next = (runs: number): Miss => ({ attempt: { plan, observed, delay, runs } });
  if (!ran) return next(attempt?.runs ?? 0);
  return isWorse(ran.settled, now) || hasHelped(ran, now)
    ? next(ran.runs + 1)
    : { attempt: ran, hold: 'no-help' };
}

/** Whether the delay has risen by more than jitter, both of itself and of the miss. */
function isWorse(settled: number, { delay, observed, most }: Evidence): boolean {
  return delay - settled > JITTER * Math.max(settled, (observed - most) / 2);
}

/**
 * Whether the rest of the delay, at the rate at which the run gained, is enough to meet the target. Rules may keep some of
 * that delay for ever, so from the second run on, one more such gain must be enough.
 */
function hasHelped(before: Attempt, { observed, delay, most }: Evidence): boolean {
  const [seen, removed, left] = [before.observed - observed, before.delay - delay, observed - most];
  // A miss's first reading includes requests from before the slowdown, so it understates what the first run gained.
  const gain = before.runs === 0 ? Math.max(seen, removed) : seen;
  if (removed > 0 && gain * delay < left * removed) return false;
  return gain >= left || (removed > 0 && before.runs === 0);
}
