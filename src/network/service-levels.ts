/**
 * When response times call for a new plan: the trigger of iDynamics (section IV), with what keeps it from firing for ever. Times are whole
 * microseconds, moments are milliseconds since 1970.
 */

/** A latency target for a service or a path, on its average or a quantile. */
export interface ServiceLevel {
  readonly name: string;
  readonly maxMicroseconds: number;
  /** Undefined: the average counts. */
  readonly quantile?: number | undefined;
}

/**
 * Latency of one service or path since its last observation. Observations with one name are merged: sums and
 * counts add up, and the slowest quantile counts.
 */
export interface Observation {
  readonly name: string;
  readonly sumMicroseconds?: number | undefined;
  readonly count?: number | undefined;
  readonly quantiles?: readonly { readonly quantile: number; readonly microseconds: number }[] | undefined;
}

export interface TriggerRules {
  readonly targets: readonly ServiceLevel[];
  /** A target that was missed is kept again only when it is kept by so many percent. */
  readonly hysteresisPercent: number;
  readonly coolDownSeconds: number;
}

/** The state that is kept between observations. */
export interface Watch {
  /** Missed targets, each by its name and quantile, that a plan has been asked for, and that have not been kept since. */
  readonly answered: readonly string[];
  /** When a plan was asked for last, and of which snapshot. */
  readonly askedAt: number | null;
  readonly askedFor: string | null;
}

export const NOTHING_YET: Watch = { answered: [], askedAt: null, askedFor: null };

/** `unknown`: nothing was observed of it. `near`: kept, but not by enough to end a miss. */
export type Kept = 'missed' | 'near' | 'kept' | 'unknown';
export const KEPT: readonly [Kept, ...Kept[]] = ['missed', 'near', 'kept', 'unknown'];

/**
 * `kept`: no target is missed. `ask`: a plan is to be asked for. `cool-down`: one was asked for too short a time ago. `answered`: one was asked
 * for since the target was missed first, and the deployment has not changed since: it would be the same.
 */
export type Verdict = 'kept' | 'ask' | 'cool-down' | 'answered';

export interface JudgedLevel {
  readonly name: string;
  readonly quantile?: number;
  readonly kept: Kept;
  /** The observed latency, rounded down. */
  readonly microseconds?: number;
}

export interface Judgement {
  readonly targets: readonly JudgedLevel[];
  readonly verdict: Verdict;
  readonly after: Watch;
}

export function judgeServiceLevels(
  { targets, hysteresisPercent, coolDownSeconds }: TriggerRules,
  before: Watch,
  observations: readonly Observation[],
  { now, snapshot }: { now: number; snapshot: string },
): Judgement {
  const byName = Map.groupBy(observations, ({ name }) => name);
  const judged = targets.map((target) => judge(target, hysteresisPercent, byName.get(target.name)));
  const those = (kept: Kept) =>
    judged
      .filter((each) => each.kept === kept)
      .map(({ name, quantile = 'average' }) => `${quantile} ${name}`);
  const [missed, recovered] = [those('missed'), new Set(those('kept'))];
  const answered = before.answered.filter((target) => !recovered.has(target));
  const after = { ...before, answered };
  const isNew = missed.some((target) => !answered.includes(target)) || snapshot !== before.askedFor;
  const isCool = before.askedAt === null || now - before.askedAt >= coolDownSeconds * 1_000;
  if (missed.length === 0) return { targets: judged, verdict: 'kept', after };
  if (!isNew) return { targets: judged, verdict: 'answered', after };
  if (!isCool) return { targets: judged, verdict: 'cool-down', after };
  const all = [...new Set([...answered, ...missed])];
  return { targets: judged, verdict: 'ask', after: { answered: all, askedAt: now, askedFor: snapshot } };
}

function judge(
  { name, maxMicroseconds, quantile }: ServiceLevel,
  hysteresisPercent: number,
  observations: readonly Observation[] = [],
): JudgedLevel {
  const target = { name, ...(quantile !== undefined && { quantile }) };
  const { sum, of } = quantile === undefined ? averageOf(observations) : slowestOf(observations, quantile);
  if (of === 0n) return { ...target, kept: 'unknown' };
  const most = BigInt(maxMicroseconds);
  const microseconds = Number(sum / of);
  if (sum > most * of) return { ...target, kept: 'missed', microseconds };
  const isWellKept = sum * 100n <= most * of * BigInt(100 - hysteresisPercent);
  return { ...target, kept: isWellKept ? 'kept' : 'near', microseconds };
}

/** No requests have no average: then `of` is 0. */
function averageOf(observations: readonly Observation[]) {
  let [sum, of] = [0n, 0n];
  for (const { sumMicroseconds, count } of observations) {
    if (sumMicroseconds === undefined || !count) continue;
    sum += BigInt(sumMicroseconds);
    of += BigInt(count);
  }
  return { sum, of };
}

function slowestOf(observations: readonly Observation[], quantile: number) {
  const times = observations
    .flatMap(({ quantiles = [] }) => quantiles)
    .flatMap((each) => (each.quantile === quantile ? [each.microseconds] : []));
  return { sum: BigInt(Math.max(0, ...times)), of: times.length === 0 ? 0n : 1n };
}
