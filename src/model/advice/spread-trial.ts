/** Tries which workloads lose a second place in a drain or a repair. */

import { applyPlan } from '../apply-plan.ts';
import { indexSnapshot } from '../check/indexed-snapshot.ts';
import { choosesNode } from '../check/node-affinity.ts';
import { SimulatedScheduler } from '../check/simulated-scheduler.ts';
import { givingWay, SPREAD_LEVELS, type SpreadException, type SpreadLevel } from '../options/spread-level.ts';
import { type Options, resolveOptions } from '../options.ts';
import type { Move } from '../plan.ts';
import type { Snapshot } from '../snapshot.ts';
import { type DrainTrial, tryDrain } from './drain-trial.ts';

/** How many nodes are tried in turn as a workload's second place. Each costs three trials. */
const MOST_RELIEVED = 3;

export interface SpreadTrial {
  readonly gathered: readonly SpreadException[];
  /** The workloads of the latency limits that the trial breaks. */
  readonly tooFar: ReadonlySet<string>;
  /** Whether the trial kept a second place only by making room in it. */
  readonly madeRoom: boolean;
}

type Outcome = Pick<DrainTrial, 'moves' | 'unplaced' | 'violations'>;

/** Every node that could be rented takes part. */
export function trySpread(given: Snapshot, chosen: Options): SpreadTrial {
  const cluster = { ...given, nodes: given.nodes.map((node) => ({ ...node, billedWhenEmpty: true })) };
  const options: Options = { ...chosen, reserve: 'none', keepZoneBalance: false };
  const plain = tryDrain(cluster, options);
  const best = options.repair ? plain : withRoomMade(cluster, options, plain);
  return {
    gathered: gatheredIn(best).map(({ key, level }) => givingWay(key, level)),
    tooFar: new Set(wordsOf(best, 'latency', 'path-latency').flat()),
    madeRoom: best !== plain,
  };
}

/** Lets the gathered workloads choose first, and then also moves other pods out of their second places. */
function withRoomMade(cluster: Snapshot, options: Options, plain: Outcome): Outcome {
  if (gatheredIn(plain).length === 0) return plain;
  const targets = secondPlaces(cluster, options, plain);
  const first = new Set(targets.keys());
  const { maxMoves = Infinity } = options;
  let best = plain;
  for (let turn = -1; turn < MOST_RELIEVED; turn++) {
    if (!gatheredIn(best).some(({ key }) => first.has(key))) break;
    const relieved = oneOfEach(turn < 0 ? [] : targets.values(), turn);
    if (turn >= 0 && relieved.size === 0) break;
    const tried = inStages(cluster, options, first, relieved);
    const isSound = faultsIn(tried) <= faultsIn(plain) && tried.moves.length <= maxMoves;
    if (isSound && gatheredIn(tried).length < gatheredIn(best).length) best = tried;
    // A workload that lost its place to these chooses early in the next turn.
    for (const { key } of gatheredIn(tried)) first.add(key);
  }
  return best;
}

/** A different node from each list, as far as they last. */
function oneOfEach(lists: Iterable<readonly string[]>, skipped: number): Set<string> {
  const chosen = new Set<string>();
  for (const nodes of lists) {
    const node = nodes.find((name, i) => i >= skipped && !chosen.has(name));
    if (node !== undefined) chosen.add(node);
  }
  return chosen;
}

/** For each gathered workload that has any: the nodes that would give it a second place, the emptiest first. */
function secondPlaces(cluster: Snapshot, options: Options, trial: Outcome): Map<string, string[]> {
  const { drain, exclude } = resolveOptions(cluster, options);
  const closed = new Set([...(drain?.nodes ?? []), ...exclude.nodes]);
  const indexed = indexSnapshot(applyPlan(cluster, { slots: [{ moves: [...trial.moves] }] }));
  const { targets } = new SimulatedScheduler(indexed, [], () => true, closed);
  const workloads = new Map(indexed.workloads.map((each) => [each.key, each]));
  return new Map(
    gatheredIn(trial).flatMap(({ key, level }): [string, string[]][] => {
      const workload = workloads.get(key);
      if (!workload) return [];
      const { of } = indexed.pods.domains.ofLevel(level);
      const elsewhere = targets.filter(
        (node) => of[node] !== of[workload.counts[0].node] && choosesNode(workload, indexed.nodes[node]),
      );
      return elsewhere.length > 0 ? [[key, elsewhere.map((node) => indexed.nodes[node].name)]] : [];
    }),
  );
}

/** Relieves some nodes, drains the replicas of the first workloads, and then drains the rest. */
function inStages(
  cluster: Snapshot,
  options: Options,
  first: ReadonlySet<string>,
  relieved: ReadonlySet<string>,
): Outcome {
  const room = relieved.size > 0 ? harmlessMoves(tryDrain(cluster, options, { relieved })) : [];
  const roomy = applyPlan(cluster, { slots: [{ moves: room }] });
  const early = tryDrain(roomy, options, { workloads: first });
  const late = tryDrain(applyPlan(roomy, { slots: [{ moves: [...early.moves] }] }), options);
  return {
    moves: [...room, ...early.moves, ...late.moves],
    unplaced: late.unplaced,
    violations: [...early.violations, ...late.violations],
  };
}

function harmlessMoves({ moves, violations }: Outcome): Move[] {
  const harmed = new Set(violations.flatMap(({ subject }) => subject.split(' ')));
  return moves.filter(({ workload }) => !harmed.has(workload));
}

/** What else than the spread stands in the drain's way. */
function faultsIn({ unplaced, violations }: Outcome): number {
  return unplaced.length + violations.filter(({ rule }) => rule !== 'keep-spread').length;
}

function gatheredIn(trial: Outcome): { key: string; level: SpreadLevel }[] {
  return wordsOf(trial, 'keep-spread').flatMap(([key, places]) =>
    SPREAD_LEVELS.filter((level) => places === `${level}s`).map((level) => ({ key, level })),
  );
}

function wordsOf({ violations }: Outcome, ...rules: string[]): string[][] {
  return violations.filter(({ rule }) => rules.includes(rule)).map(({ subject }) => subject.split(' '));
}
