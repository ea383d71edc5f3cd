import { generateDelays } from '../../src/network/generate-delays.ts';
import { random } from '../../src/workloads/random.ts';
import { GIVEN, type Parameters } from './parameters.ts';
import { replan, type Scheme } from './policy.ts';
import { demandOf, type Mix, requestTypes, SERVICES } from './requests.ts';
import { loadsOf, type Queue, queueOf, respond } from './response.ts';
import { type Placement, schedule } from './scheduler.ts';

/** Eight minutes of one call graph, at each rate in turn. */
export interface SimulatedPhase {
  mix: Mix;
  /** The `mal` with which delays are drawn again. Undefined keeps them. */
  additionalMilliseconds?: number;
}

export interface Scenario {
  nodes: number;
  replicas: number;
  phases: readonly SimulatedPhase[];
  /** The target for the average response time, in ms. */
  target: number;
}

/** Response times, in ms, while a rate is held. */
export interface Interval {
  phase: number;
  rate: number;
  average: number;
  p99: number;
  deviation: number;
}

export interface Run {
  intervals: Interval[];
  /** Average of every step of {@link STEP} seconds. */
  steps: number[];
  /** Whether the average over a window was above the target, so that a policy was asked, or would have been. */
  isAsked: boolean;
  /** Plans that moved something, and the pods that they moved. */
  plans: number;
  moves: number;
  /** Most pods of a node in the end. */
  fullest: number;
}

export const STEP = 15;
/** Requests that stand for all of a step. */
const SAMPLED = 50;

/** The observations of one step. */
interface Seen {
  phase: number;
  requests: number;
  total: number;
  traffic: Map<string, Map<string, number>>;
}

/**
 * One run. Equal seeds have equal delays, equal first placements and equal draws of requests, whatever the scheme. A policy is asked when the
 * average over the window is above the target, and then not again until its plan is done and a whole window has passed.
 */
export async function simulate(
  seed: number,
  scenario: Scenario,
  scheme: Scheme,
  parameters: Parameters,
): Promise<Run> {
  const { nodes, replicas, phases, target } = scenario;
  const types = requestTypes(parameters);
  const draw = random(seed);
  let placement: Placement = schedule(draw, SERVICES, replicas, nodes);
  let delays = drawDelays(seed, 0, nodes, parameters, phases[0]);
  let coming: Placement[] = [];
  let comesAt = 0;
  let askAgainAt = parameters.windowSeconds;
  /** The phase in which the policy found nothing to move. Its input stays the same until the next phase. */
  let restsIn = -1;
  let backlogs = Array<number>(nodes).fill(0);
  const run: Run = { intervals: [], steps: [], isAsked: false, plans: 0, moves: 0, fullest: 0 };
  const window: Seen[] = [];
  let time = 0;
  for (const [index, phase] of phases.entries()) {
    if (phase.additionalMilliseconds !== undefined)
      delays = drawDelays(seed, index, nodes, parameters, phase);
    const demand = demandOf(phase.mix, types);
    for (const rate of GIVEN.rates) {
      const responses: Float64Array[] = [];
      for (let held = 0; held < GIVEN.rateSeconds; held += STEP) {
        while (coming.length > 0 && comesAt <= time) {
          placement = coming.shift() ?? placement;
          comesAt += parameters.slotSeconds;
        }
        const loads = loadsOf(demand, rate, placement, nodes, parameters);
        const queues: Queue[] = loads.map((load, node) => queueOf(load, backlogs[node], parameters));
        backlogs = loads.map((load, node) =>
          Math.max(0, backlogs[node] + (load / GIVEN.coresPerNode - 1) * STEP * 1000),
        );
        const conditions = { placement, delays, queues };
        const step = respond(
          random(seed * 1000 + run.steps.length),
          SAMPLED,
          phase.mix,
          types,
          conditions,
          parameters,
        );
        responses.push(step);
        const average = mean(step);
        run.steps.push(average);
        const requests = rate * STEP;
        window.push({ phase: index, requests, total: average * requests, traffic: demand.traffic });
        if (window.length > Math.max(1, Math.round(parameters.windowSeconds / STEP))) window.shift();
        time += STEP;
        if (coming.length > 0 || time < askAgainAt) continue;
        if (restsIn === index || averageOf(window) <= target) continue;
        run.isAsked = true;
        if (scheme === 'default') continue;
        coming = await replan(scheme, { placement, delays, nodes, traffic: trafficOf(window) }, parameters);
        if (coming.length === 0 && window.every((seen) => seen.phase === index)) restsIn = index;
        comesAt = time + parameters.slotSeconds;
        askAgainAt = time + coming.length * parameters.slotSeconds + parameters.windowSeconds;
        if (coming.length > 0) run.plans++;
        run.moves += movesBetween(placement, coming.at(-1) ?? placement);
      }
      run.intervals.push({ phase: index, rate, ...summary(responses) });
    }
  }
  const last = [...placement.values()].flat();
  run.fullest = Math.max(
    ...Array.from({ length: nodes }, (_, node) => last.filter((at) => at === node).length),
  );
  return run;
}

function drawDelays(
  seed: number,
  phase: number,
  nodes: number,
  { baseMilliseconds, additionalMilliseconds }: Parameters,
  given: SimulatedPhase,
): Float64Array {
  const range = {
    baseMilliseconds,
    additionalMilliseconds: given.additionalMilliseconds ?? additionalMilliseconds,
  };
  // Every step has a seed of its own, too; a run has fewer than 900.
  return generateDelays(random(seed * 1000 + 900 + phase).uniform, nodes, range, false);
}

/** Pods that run elsewhere afterwards. */
function movesBetween(before: Placement, after: Placement): number {
  let moves = 0;
  for (const [service, at] of before) {
    const left = [...(after.get(service) ?? [])];
    for (const node of at) {
      const same = left.indexOf(node);
      if (same < 0) moves++;
      else left.splice(same, 1);
    }
  }
  return moves;
}

function averageOf(window: readonly Seen[]): number {
  const requests = window.reduce((sum, seen) => sum + seen.requests, 0);
  return window.reduce((sum, seen) => sum + seen.total, 0) / requests;
}

/** Kilobytes per second over the window. */
function trafficOf(window: readonly Seen[]): Map<string, Map<string, number>> {
  const sum = new Map<string, Map<string, number>>();
  for (const { requests, traffic } of window) {
    for (const [from, callees] of traffic) {
      const of = sum.get(from) ?? new Map<string, number>();
      sum.set(from, of);
      for (const [to, kilobytes] of callees)
        of.set(to, (of.get(to) ?? 0) + (kilobytes * requests) / (window.length * STEP));
    }
  }
  return sum;
}

function summary(responses: readonly Float64Array[]) {
  const all = responses.flatMap((step) => [...step]).sort((a, b) => a - b);
  const average = mean(all);
  const squares = all.reduce((sum, value) => sum + (value - average) ** 2, 0);
  return {
    average,
    p99: all[Math.ceil(all.length * 0.99) - 1],
    deviation: Math.sqrt(squares / (all.length - 1)),
  };
}

function mean(values: ArrayLike<number>): number {
  let sum = 0;
  for (let i = 0; i < values.length; i++) sum += values[i];
  return sum / values.length;
}
