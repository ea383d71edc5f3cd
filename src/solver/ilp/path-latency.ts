/**
 * The rows for the rule path-latency, which limits the total latency along a chain of locations that a request can take.
 *
 * A finite automaton reads the locations of a chain one by one. Prefixes that allow the same continuations share a
 * state, so there are few states. A binary column per state is 1 if some chain reaches it. For a transition from s to
 * s' through the locations G:
 *
 *    [s is reached] + [the next workload has a replica in G] − (its replicas in P) − 1 ≤ [s' is reached]
 *
 * P are the locations that the hop's route prefers to G. If s' is FORBIDDEN, the right side is 0.
 */
import type { PathLimit } from '../../model/problem.ts';
import { type PathRule, pathRules } from '../core/path-latency.ts';
import { delayBetween, destinationsOf } from '../core/routing.ts';
import type { Draft } from './draft.ts';
import { Population, type ReplicaClass } from './population.ts';
import { Sum } from './sum.ts';

/** Adds the rows for every slot, or only for the final placement in the relaxation and under `latencyIn: end`. */
export function pathLatency(draft: Draft): void {
  const { problem, moves, relaxed } = draft;
  if (problem.paths.length === 0) return;
  const population = new Population(draft);
  const isCopied = problem.latencyIn === 'copies' && !relaxed;
  const settled = isCopied ? new Population(draft, false) : population;
  const first = relaxed || problem.latencyIn === 'end' ? moves.slots : 1;
  for (const rule of pathRules(problem)) {
    const steps = rule.workloads.map((workload) => population.classes(workload, false)[0]);
    const root = automaton(draft, rule, steps, population);
    for (let slot = first; slot <= moves.slots; slot++) {
      // During a slot, a route chooses among the replicas either before their moves or after them.
      const choices = (isCopied ? [slot - 1, slot] : [slot]).map((at): Moment => [settled, at]);
      addRows(draft, steps, root, [population, slot], choices, (row) => draft.program.atMost(row, 0));
    }
  }
}

/** Sums that are 1 where a chain of the final placement exceeds the stated limit, whether or not it did at the start. */
export function lateChains(
  draft: Draft,
  population: Population,
  { workloads, hops, limit }: PathLimit,
): Sum[] {
  const steps = workloads.map((workload) => population.classes(workload, false)[0]);
  const rule = { workloads, hops, isOld: () => false, allowed: limit };
  const root = automaton(draft, rule, steps, population);
  const late = root === FORBIDDEN ? [new Sum().addConstant(1)] : [];
  const end: Moment = [population, draft.moves.slots];
  addRows(draft, steps, root, end, [end], (row) => late.push(row));
  return late;
}

/** The final states: every continuation is allowed, or none is. */
const FREE = 'free';
const FORBIDDEN = 'forbidden';
type State = typeof FREE | typeof FORBIDDEN | Transition[];

/** The locations of the next workload that lead to one state. */
interface Transition {
  /** Undefined for a node-local hop, which stays in its location whatever runs there. */
  readonly places: number[] | undefined;
  /** The locations that the route prefers. A replica there keeps requests from `places`. */
  readonly preferred: readonly number[];
  readonly state: State;
}

/** The replicas in a slot, as a population counts them. */
type Moment = readonly [population: Population, slot: number];

/** Builds the minimal automaton of a path by memoized recursion, and returns its start state. */
function automaton(
  { problem, program }: Draft,
  rule: PathRule,
  steps: readonly ReplicaClass[],
  population: Population,
): State {
  const places = steps.map((step) => population.places(step));
  const known = new Map<string, State>();
  /** The states by step and transitions, so that equivalent ones are shared. */
  const shared = new Map<string, State>();
  const numbers = new Map<State, number>();
  const numberOf = (state: State) => {
    const number = numbers.get(state) ?? numbers.size;
    numbers.set(state, number);
    return number;
  };

  /**
   * The state after the workload of `step` is put in `place`.
   * @param elapsed microseconds so far, Infinity if unknown
   * @param isNew whether the chain differs from all at the start, which are exempt from the limit
   */
  const stateAfter = (step: number, place: number, elapsed: number, isNew: boolean): State => {
    if (isNew && elapsed > rule.allowed) return FORBIDDEN;
    if (step === steps.length - 1) return FREE;
    const key = `${step} ${place} ${elapsed} ${isNew}`;
    const state = known.get(key) ?? stateAt(step + 1, place, elapsed, isNew);
    known.set(key, state);
    return state;
  };
  /** @param from the location of the workload before, or −1 */
  const stateAt = (step: number, from: number, elapsed: number, wasNew: boolean): State => {
    const route = rule.hops[step - 1] ?? 'all';
    const targets = route === 'node-local' ? [from] : places[step];
    program.effort(targets.length ** (route === 'all' ? 1 : 2));
    const next = targets.map((place) =>
      stateAfter(
        step,
        place,
        from < 0 ? 0 : elapsed + delayBetween(problem, from, place),
        wasNew || !rule.isOld(step, from, place),
      ),
    );
    if (next.every((state) => state === next[0]) && typeof next[0] === 'string') return next[0];
    if (route === 'node-local') return [{ places: undefined, preferred: [], state: next[0] }];
    const preferred = targets.map((place) =>
      route === 'all'
        ? []
        : targets.filter((other) => !destinationsOf(problem, route, from, [place, other]).includes(place)),
    );
    const keys = next.map((state, i) => `${numberOf(state)}:${preferred[i].join(' ')}`);
    const key = `${step} ${keys.join()}`;
    const alike = [...Map.groupBy(targets.keys(), (i) => keys[i]).values()].filter(([i]) => next[i] !== FREE);
    const state =
      shared.get(key) ??
      alike.map((some) => ({
        places: some.map((i) => targets[i]),
        preferred: preferred[some[0]],
        state: next[some[0]],
      }));
    shared.set(key, state);
    return state;
  };
  return stateAt(0, -1, 0, false);
}

/** A sum that is 1 if a request takes the transition, and at most 0 otherwise. */
function takes(
  isReached: Sum,
  { places, preferred }: Transition,
  step: ReplicaClass,
  [population, slot]: Moment,
): Sum {
  const sum = new Sum().addSum(isReached, 1);
  if (places) sum.addSum(population.hasOne(step, places, slot), 1).addConstant(-1);
  return preferred.length > 0 ? sum.addSum(population.alive(step, preferred, slot), -1) : sum;
}

/**
 * Adds the rows of one slot, step by step, so that a state's column is derived before those of its successors.
 * @param choices when a route chooses among the replicas
 */
function addRows(
  { program }: Draft,
  steps: readonly ReplicaClass[],
  root: State,
  moment: Moment,
  choices: readonly Moment[],
  forbid: (isReached: Sum) => void,
): void {
  let reached = new Map<State, Sum>([[root, new Sum().addConstant(1)]]);
  for (const step of steps) {
    const columns = new Map<State, number>();
    const enter = (state: State, isTaken: Sum): void => {
      if (state === FORBIDDEN) {
        forbid(isTaken);
        return;
      }
      const column = columns.get(state) ?? program.column(1);
      columns.set(state, column);
      program.indicate(isTaken, 1, column);
    };
    for (const [state, isReached] of reached)
      for (const transition of typeof state === 'string' ? [] : state)
        for (const at of transition.preferred.length > 0 ? choices : [moment])
          enter(transition.state, takes(isReached, transition, step, at));
    reached = new Map(Array.from(columns, ([state, column]) => [state, new Sum().add(column, 1)]));
  }
}
