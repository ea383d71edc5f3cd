import type { Problem } from '../../model/problem.ts';

/** The static part of the rule latency: which pairs of locations each call allows (docs/reference/network-rules.md). */
export class LatencyLimits {
  readonly #problem: Problem;
  readonly #callsOf: number[][];
  /** Replicas per location at the start, by workload. Filled on demand. */
  readonly #starts = new Map<number, Map<number, number>>();
  readonly #startPositions = new Map<number, (readonly [number, number])[]>();
  /** 1 for the callee of a `nearest` call, [workload]. */
  readonly serves: Uint8Array;
  /** 1 for such a callee under `latencyIn: copies`, where it must stay in its location, [workload]. */
  readonly held: Uint8Array;

  constructor(problem: Problem) {
    this.#problem = problem;
    const none: number[] = [];
    this.#callsOf = new Array<number[]>(problem.workloads).fill(none);
    this.serves = new Uint8Array(problem.workloads);
    for (let call = 0; call < problem.callFrom.length; call++) {
      for (const workload of [problem.callFrom[call], problem.callTo[call]]) {
        if (this.#callsOf[workload] === none) this.#callsOf[workload] = [];
        this.#callsOf[workload].push(call);
      }
      if (problem.callNearest[call]) this.serves[problem.callTo[call]] = 1;
    }
    this.held = problem.latencyIn === 'copies' ? this.serves : new Uint8Array(problem.workloads);
  }

  /** Limited calls that a workload makes or answers. */
  callsOf(workload: number): readonly number[] {
    return this.#callsOf[workload];
  }

  replicasAt(workload: number, location: number): number {
    return this.#countsOf(workload).get(location) ?? 0;
  }

  /** Pairs [start, now] for a workload before any move. */
  startsOf(workload: number): readonly (readonly [number, number])[] {
    let positions = this.#startPositions.get(workload);
    if (!positions) {
      positions = Array.from(this.#countsOf(workload).keys(), (location) => [location, location] as const);
      this.#startPositions.set(workload, positions);
    }
    return positions;
  }

  /** For a call with reach `all`: whether a caller and a callee may be at these locations, given where they started. */
  allows(call: number, callerStart: number, calleeStart: number, caller: number, callee: number): boolean {
    if (caller === callerStart && callee === calleeStart) return true;
    const { delay, callLimit } = this.#problem;
    const latency = delay(caller, callee);
    return latency >= 0 && latency <= Math.max(callLimit[call], delay(callerStart, calleeStart));
  }

  /** For a call with reach `all`: a test of whether `allows` holds for any caller and callee, wherever they started. */
  mayEnd(call: number): (caller: number, callee: number) => boolean {
    const { delay, callLimit, callFrom, callTo } = this.#problem;
    const callers = this.#countsOf(callFrom[call]);
    const callees = this.#countsOf(callTo[call]);
    let limit = callLimit[call];
    for (const g of callers.keys()) for (const h of callees.keys()) limit = Math.max(limit, delay(g, h));
    return (caller, callee) => {
      const latency = delay(caller, callee);
      return latency < 0 ? callers.has(caller) && callees.has(callee) : latency <= limit;
    };
  }

  /**
   * For a call with reach `nearest`: whether some callee is close enough to a caller that went from `start` to
   * `now`. The limit is relaxed to the caller's nearest callee at the start, if that was farther away.
   */
  serve(call: number, start: number, now: number, callees: readonly (readonly [number, number])[]): boolean {
    const { delay, callLimit, callTo } = this.#problem;
    let nearest = Number.POSITIVE_INFINITY;
    const starts = this.startsOf(callTo[call]);
    for (const [place] of starts) {
      const latency = delay(start, place);
      if (latency >= 0) nearest = Math.min(nearest, latency);
    }
    const unknown = nearest === Number.POSITIVE_INFINITY;
    const limit = unknown ? callLimit[call] : Math.max(callLimit[call], nearest);
    return callees.some(([, place]) => {
      const latency = delay(now, place);
      if (latency >= 0 && latency <= limit) return true;
      return unknown && now === start && starts.some(([at]) => at === place);
    });
  }

  #countsOf(workload: number): Map<number, number> {
    let counts = this.#starts.get(workload);
    if (!counts) {
      const { groupStart, groupNode, groupCount, location } = this.#problem;
      counts = new Map();
      for (let group = groupStart[workload]; group < groupStart[workload + 1]; group++) {
        const at = location[groupNode[group]];
        counts.set(at, (counts.get(at) ?? 0) + groupCount[group]);
      }
      this.#starts.set(workload, counts);
    }
    return counts;
  }
}
