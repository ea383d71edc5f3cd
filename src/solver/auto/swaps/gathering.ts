/** Anneals a packing on a given fleet, for no overload, few moves, and free room where a node's loss needs it. */
import type { Task } from '../../core/task.ts';
import { pick } from '../packing/index-set.ts';
import type { Packing } from '../packing/packing.ts';
import { GATHERING } from '../tuning.ts';
import type { NodeSet } from './fleets.ts';
import type { LossEstimate } from './loss-estimate.ts';
import type { Swaps } from './swaps.ts';

export interface Gathering {
  readonly packing: Packing;
  readonly swaps: Swaps;
  readonly estimate: LossEstimate;
  /** The nodes of the estimate. No replica of another node moves. */
  readonly nodes: NodeSet;
}

/** The weights of one level of the annealing, in moves. */
interface Level {
  readonly temperature: number;
  readonly overload: number;
  readonly risk: number;
}

/**
 * @param limit the value that the packing should stay below. The risk loses weight while moves take it above that.
 * @returns whether no node is overloaded in the end
 */
export function* gather(gathering: Gathering, limit: number): Task<boolean> {
  const { packing, swaps, estimate, nodes } = gathering;
  const { levels, mostLevels, givingUp, temperature, overload, risk } = GATHERING;
  const members = nodes.flatMap((node) => [...packing.stayers[node], ...packing.visitors[node]]);
  const steps = GATHERING.steps * members.length;
  const thrift = packing.isLimited ? pick(packing.random, GATHERING.thrift) : 1;
  const mostRisk = risk.most / thrift;
  let level: Level = { temperature: temperature.first, overload: overload.first, risk: mostRisk };
  for (let done = 0; ; done++) {
    const overloaded = nodes.filter((node) => swaps.overloadOn(node) > 0);
    const isOver = done >= levels && overloaded.length === 0 && packing.value <= limit;
    if (isOver || done === mostLevels) return overloaded.length === 0;
    // While overload is cheap, the estimate is too hopeful, so a poor one will not recover.
    if (done >= givingUp.from && estimate.leastCover < givingUp.cover) return false;
    const roomy = nodes.toSorted((a, b) => packing.roomOn(b) - packing.roomOn(a)).slice(0, GATHERING.roomy);
    const hot = [...overloaded, ...overloaded, ...roomy];
    for (let step = 0; step < steps; step++) {
      const { random } = packing;
      trySwap(gathering, level, step % 2 > 0 ? swaps.replicaOn(pick(random, hot)) : pick(random, members));
    }
    level = {
      temperature: Math.max(temperature.last, temperature.first * (1 - (done + 1) / levels)),
      overload: level.overload * overload.growth,
      risk: packing.value > limit ? level.risk * risk.fall : Math.min(mostRisk, level.risk * risk.rise),
    };
    packing.evaluations += 3 * steps;
    yield packing.takeWork();
  }
}

function trySwap({ packing, swaps, estimate }: Gathering, level: Level, replica: number): void {
  if (replica < 0) return;
  const { random } = packing;
  const bits = random.below(8);
  const source = packing.node[replica];
  const target = swaps.targetFor(replica, (bits & 1) > 0);
  const other = bits & 6 ? swaps.replicaOn(target) : -1;
  if (!estimate.has(target) || !swaps.admits(replica, target, other)) return;
  const overload =
    swaps.overloadAfter(replica, target, other) - swaps.overloadOn(source) - swaps.overloadOn(target);
  const cost = level.overload * overload + swaps.addedMoves(replica, target, other);
  const allowed = level.temperature * random.exponential() - cost;
  // The estimate takes most of the time, so it is not asked where it could hardly make up for the rest.
  if (-allowed > Math.min(level.risk * estimate.risk, GATHERING.mostGain)) return;
  const risk = estimate.judge(replica, source, target, other);
  const left = allowed - level.risk * risk;
  const { couplingCost, options } = packing;
  const mark = packing.mark();
  const isMade = left >= 0 && swaps.apply(replica, target, other);
  // What a swap adds to the cost of calls and preferences is known only once it is made.
  if (isMade && packing.couplingCost - couplingCost <= left * options.alpha) estimate.keep();
  else {
    packing.rollBack(mark);
    estimate.undo(replica, source, target, other);
  }
}
