import type { Problem } from '../../model/problem.ts';
import { Meter, type Task } from '../core/task.ts';
import type { FlowProgram } from './flow-program.ts';
import type { Inequality } from './inequality.ts';
import { type Goal, Master, type SelectionModel } from './master.ts';
import { FURTHER_SPARES } from './tuning.ts';

/** The best choice of nodes that was found. */
export interface Selection {
  /** Nodes of each column, then moves, then slots; undefined when none below the cutoff was found. */
  readonly point: number[] | undefined;
  /** No solution of the master has a lower value, in money units. */
  readonly bound: number;
  /** Whether more work would change nothing. */
  readonly isComplete: boolean;
  /** The loss cases with the value that their best plans are expected to have, the lowest first. */
  readonly prospects?: readonly Prospect[];
}

export interface Prospect {
  readonly index: number;
  readonly expected: number;
}

/** A range for one variable, on top of those of the parent. */
interface Branch {
  readonly parent: Branch | undefined;
  readonly variable: number;
  readonly lower: number;
  readonly upper: number;
  bound: number;
}

const INTEGRALITY = 1e-6;
/** Branches that promise less than this share are not searched; their bounds still count. */
const RELATIVE_GAP = 1e-4;

/** Work units for one choice of nodes. With few replicas on each node the choice says little, and gets little. */
export function selectionWork({ movableReplicas, groupNode }: Problem): number {
  return movableReplicas > 4 * new Set(groupNode).size ? 60_000 : Math.min(60_000, 100 * movableReplicas);
}

/**
 * Solves the master in whole numbers: from the open branch with the lowest bound, one dive at a time.
 * @param cutoff only values below this are wanted
 * @param work units after which no further dive starts
 */
export function* selectNodes(master: Master, cutoff: number, work: number): Task<Selection> {
  const fallback = (yield* master.relax()) ? master.roundedUp(cutoff) : undefined;
  const tree = new Tree(master, cutoff);
  const meter = new Meter();
  while (tree.open.length > 0 && meter.spent < work) yield* meter.run(tree.dive());
  const bound = Math.min(tree.closedBound, tree.open.at(-1)?.bound ?? Number.POSITIVE_INFINITY);
  const point =
    tree.best && !(fallback && master.priceOf(fallback) < master.priceOf(tree.best)) ? tree.best : fallback;
  return { point, bound, isComplete: tree.open.length === 0 };
}

/** Like `selectNodes`, for each size that the largest node may have under a reserve. */
export function* selectAmongCases(
  model: SelectionModel,
  goal: Goal,
  learned: Inequality[],
  cutoff: number,
  work: number,
): Task<Selection> {
  if (model.lossCases.length === 0) return yield* selectNodes(new Master(model, goal, learned), cutoff, work);
  const cases = yield* relaxedCases(model, goal, learned);
  const all = { point: undefined as number[] | undefined, bound: Number.POSITIVE_INFINITY, isComplete: true };
  let best = cutoff;
  for (const { master, bound } of cases.sort((a, b) => a.bound - b.bound)) {
    const found =
      bound < (goal.restrictions ? best : Math.min(best, all.bound))
        ? yield* selectNodes(master, best, work)
        : { point: undefined, bound, isComplete: true };
    if (found.point) [all.point, best] = [found.point, master.priceOf(found.point)];
    all.bound = Math.min(all.bound, Math.max(bound, found.bound));
    all.isComplete &&= found.isComplete;
  }
  const prospects = cases
    .filter(({ expected }) => Number.isFinite(expected))
    .map(({ index, expected }) => ({ index, expected }))
    .sort((a, b) => a.expected - b.expected);
  return { ...all, prospects };
}

interface RelaxedCase extends Prospect {
  readonly master: Master;
  readonly bound: number;
}

function* relaxedCases(model: SelectionModel, goal: Goal, learned: Inequality[]): Task<RelaxedCase[]> {
  const { columns, problem } = model.fleet;
  const flows: FlowProgram[] = [];
  const cases: RelaxedCase[] = [];
  const masterOf = (index: number): Master =>
    new Master(model, { ...goal, loss: model.lossCases[index] }, learned, flows);
  // Cuts are costly, and a case that is already above another cannot decide the bound. So the lowest goes first.
  const masters = Array.from(model.lossCases.keys(), masterOf);
  for (const master of masters) yield* master.solve();
  const known = learned.length;
  const lowestFirst = [...masters.keys()].sort(
    (a, b) => masters[a].simplex.bound() - masters[b].simplex.bound() || a - b,
  );
  for (const index of lowestFirst) {
    const loss = model.lossCases[index];
    const master = learned.length > known ? masterOf(index) : masters[index];
    const isOpen = (): boolean => cases.every(({ bound }) => master.simplex.bound() * master.scale < bound);
    let isSolved = yield* master.solve();
    while (isSolved && isOpen() && (yield* master.separate())) isSolved = yield* master.solve();
    const bound = master.simplex.bound() * master.scale;
    const prices = loss.largest.map((c) => problem.price[columns[c].nodes[0]]);
    const extra = prices.length > 0 ? FURTHER_SPARES * Math.min(...prices) : 0;
    if (isSolved || !goal.restrictions)
      cases.push({ master, bound, index, expected: isSolved ? bound + extra : Number.POSITIVE_INFINITY });
  }
  return cases;
}

class Tree {
  /** By falling bound. */
  readonly open: Branch[];
  best: number[] | undefined;
  /** The lowest bound of all branches that are no longer open. */
  closedBound = Number.POSITIVE_INFINITY;
  readonly #master: Master;
  #cutoff: number;
  /** Columns of equal price, the most expensive first. Branching on their total avoids trying each permutation. */
  readonly #types: { readonly columns: number[]; variable: number | undefined }[];
  /** The ranges that the current branch has replaced. */
  readonly #replaced = new Map<number, readonly [number, number]>();

  constructor(master: Master, cutoff: number) {
    const { columns, problem } = master.fleet;
    this.#master = master;
    this.#cutoff = cutoff;
    this.#types = [...Map.groupBy(columns.keys(), (c) => problem.price[columns[c].nodes[0]])]
      .sort(([a], [b]) => b - a)
      .map(([, members]) => ({ columns: members, variable: members.length > 1 ? undefined : members[0] }));
    this.open = [{ parent: undefined, variable: 0, lower: 0, upper: Number.POSITIVE_INFINITY, bound: 0 }];
  }

  *dive(): Task<void> {
    const { simplex, fleet } = this.#master;
    let branch = this.open.pop() as Branch;
    this.#enter(branch);
    while (yield* this.#isPromising(branch)) {
      // A dive can chase one fraction through all equal nodes, and end far above a point that it has passed.
      const rounded = !this.#master.learnsCuts && this.#master.roundedUp(this.#cutoff);
      if (rounded) [this.best, this.#cutoff] = [rounded, this.#master.priceOf(rounded)];
      const variable = this.#fractional();
      if (variable !== undefined) branch = this.#split(branch, variable);
      else if (!(yield* this.#master.separate())) {
        this.best = simplex.value.slice(0, fleet.columns.length + 2).map(Math.round);
        this.#cutoff = branch.bound;
        break;
      }
    }
    this.closedBound = Math.min(this.closedBound, branch.bound);
  }

  *#isPromising(branch: Branch): Task<boolean> {
    const enough = Math.min(this.#cutoff - 0.5, this.#cutoff * (1 - RELATIVE_GAP));
    if (branch.bound >= enough) return false;
    const { simplex, scale, fleet } = this.#master;
    const isSolved = yield* this.#master.solve();
    simplex.operations += 15 * fleet.columns.length + 2000;
    branch.bound = Math.max(branch.bound, simplex.bound() * scale);
    return isSolved && branch.bound < enough;
  }

  #fractional(): number | undefined {
    const { simplex, fleet } = this.#master;
    const isFractional = (value: number): boolean => Math.abs(value - Math.round(value)) > INTEGRALITY;
    let single: number | undefined;
    for (const type of this.#types) {
      let total = 0;
      for (const c of type.columns) {
        total += simplex.value[c];
        if (single === undefined && isFractional(simplex.value[c])) single = c;
      }
      if (!isFractional(total)) continue;
      type.variable ??= this.#master.addTotal(type.columns);
      if (isFractional(simplex.value[type.variable])) return type.variable;
    }
    const slots = fleet.columns.length + 1;
    return isFractional(simplex.value[slots]) ? slots : single;
  }

  /** Opens one side and enters the other. Rounding up keeps the program feasible, so it is preferred. */
  #split(parent: Branch, variable: number): Branch {
    const value = this.#master.simplex.value[variable];
    const { bound } = parent;
    const down = { parent, variable, lower: 0, upper: Math.floor(value), bound };
    const up = { parent, variable, lower: Math.ceil(value), upper: Number.POSITIVE_INFINITY, bound };
    const [now, later] = value - down.upper < 0.3 ? [down, up] : [up, down];
    let [low, high] = [0, this.open.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.open[middle].bound >= bound) low = middle + 1;
      else high = middle;
    }
    this.open.splice(low, 0, later);
    this.#narrow(now);
    return now;
  }

  #enter(branch: Branch): void {
    const { lower, upper } = this.#master.simplex;
    for (const [variable, range] of this.#replaced) [lower[variable], upper[variable]] = range;
    this.#replaced.clear();
    for (let at: Branch | undefined = branch; at; at = at.parent) this.#narrow(at);
  }

  #narrow({ variable, lower: least, upper: most }: Branch): void {
    const { lower, upper } = this.#master.simplex;
    if (!this.#replaced.has(variable)) this.#replaced.set(variable, [lower[variable], upper[variable]]);
    lower[variable] = Math.max(lower[variable], least);
    upper[variable] = Math.min(upper[variable], most);
  }
}
