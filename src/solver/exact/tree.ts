/**
 * Best-first branch and bound for the strategy `exact`. A visit bounds a branch by column generation, then prunes it,
 * splits it, or offers its integral solution as a plan. Bins, patterns and the kinds of slot model are defined in
 * `bins.ts`.
 */

import { hasSideRules } from '../../model/problem/side-rules.ts';
import { ANY_SLOTS, type Bins, EACH_NODE, ONE_SLOT, TWO_SLOTS, toBins } from './bins.ts';
import { branchOff, branchOn, sharesOf } from './branch.ts';
import { addPattern, type Pool, solveRelaxation } from './column-generation.ts';
import { dive } from './dive.ts';
import { type Decision, toDomain } from './domain.ts';
import { offer } from './incumbent.ts';
import type { Instance, Weights } from './instance-types.ts';
import type { Counter } from './knapsack.ts';
import { placementOf } from './placement.ts';
import type { Branch, Tree } from './tree-types.ts';

export const KINDS = [ONE_SLOT, TWO_SLOTS, ANY_SLOTS, EACH_NODE] as const;

/** A diving heuristic runs at each root, and then once in this many visits. */
const DIVE_EVERY = 16;

/**
 * The roots cover all plans that move something: those of one slot, and those of more. If moves and slots cost
 * nothing, the second root's bound also holds for one slot, so the first is left out.
 */
export function rootBranches(most: number, { move, slot }: Weights): Branch[] {
  const roots: Branch[] = [
    { kind: ONE_SLOT, slots: 1, decisions: [], bound: 0, id: 0, start: [] },
    { kind: ANY_SLOTS, slots: 2, decisions: [], bound: 0, id: 1, start: [] },
  ];
  const first = move + slot === 0 && most > 2 ? 1 : 0;
  return roots.slice(first).filter(({ slots }) => slots <= most);
}

export function toKinds(instance: Instance): Bins[] {
  return KINDS.map((kind) => toBins(instance, kind));
}

/** Adds the patterns of the current placement, so that every relaxation has columns to start from. */
export function seedPool(pool: Pool, bins: Bins): void {
  for (const [b, { own }] of bins.bins.entries())
    if (own.length > 0) addPattern(pool, b, { items: own, early: [], leaving: [] });
}

/** Processes the open branch with the lowest bound. This is one iteration. */
export function visit(tree: Tree, counter: Counter): void {
  const branch = takeBranch(tree);
  if (!branch || isDisaggregated(tree, branch)) return;
  tree.visited += 1;
  const { instance } = tree;
  const bins = tree.kinds[branch.kind];
  const pool = tree.pools[branch.kind];
  // Bound: the relaxation covers price and moves, and the branch fixes the cost of slots.
  const slotCost = branch.slots * instance.weights.slot;
  counter.steps += 100 * instance.movers * bins.bins.length;
  const domain = toDomain(instance, bins, branch.decisions);
  if (!domain) return;
  const relaxed = solveRelaxation(
    instance,
    bins,
    domain,
    pool,
    tree.best.value - slotCost,
    counter,
    branch.start,
  );
  const bound = Math.max(branch.bound, relaxed.bound + slotCost);
  if (bound >= tree.best.value) return;
  // Look for a plan: an integral solution is a placement, and a fractional one may start a dive.
  const shares = sharesOf(instance, bins, relaxed);
  let isResolved = false;
  const fractional =
    relaxed.patterns.length === 0 ? undefined : branchOn(instance, bins, domain, shares, relaxed);
  if (!fractional) {
    const target = placementOf(instance, bins, relaxed);
    if (target) isResolved = offer(tree, target, counter);
    if (bound >= tree.best.value) return;
  } else if (branch.decisions.length === 0 || tree.visited % DIVE_EVERY === 0) {
    dive(tree, branch, relaxed.basis, counter);
  }
  // Branch: on the number of slots, on a fractional value, or on a mover of the integral solution.
  if (!fractional && shouldSplitBySlots(tree, branch)) {
    splitBySlots(tree, branch, bound);
    return;
  }
  const children = fractional ?? branchOff(instance, bins, domain, shares);
  if (!children) {
    // No mover is left to branch on. The branch is resolved if `offer` had its only placement and scheduled it
    // optimally.
    if (!isResolved || !hasOnePlacement(instance, bins, domain.allowed)) abandon(tree, branch, bound);
    return;
  }
  for (const child of children) {
    tree.open.push({
      ...branch,
      decisions: [...branch.decisions, ...child],
      bound,
      id: tree.nextId++,
      start: relaxed.basis,
    });
  }
}

/** Hands an unresolved branch to a search that tells equal nodes apart, or else keeps its bound as a gap. */
function abandon(tree: Tree, branch: Branch, bound: number): void {
  if (mayDisaggregate(tree, branch)) disaggregate(tree, branch, bound);
  else tree.given = Math.min(tree.given, bound);
}

/** Whether to split a branch with an integral but unresolved solution into plans of two slots and longer ones. */
function shouldSplitBySlots({ instance }: Tree, { kind, slots }: Branch): boolean {
  return kind === ANY_SLOTS && slots === 2 && (instance.weights.slot > 0 || instance.problem.maxSlots === 2);
}

function splitBySlots(tree: Tree, branch: Branch, bound: number): void {
  const { weights, problem } = tree.instance;
  tree.open.push({ ...branch, kind: TWO_SLOTS, bound, id: tree.nextId++, start: [] });
  if (problem.maxSlots <= 2) return;
  tree.open.push({ ...branch, slots: 3, bound: bound + weights.slot, id: tree.nextId++ });
}

/** Whether every mover has only one node left. */
function hasOnePlacement({ movers }: Instance, { bins }: Bins, allowed: Uint8Array): boolean {
  for (let i = 0; i < movers; i++) {
    let nodesLeft = 0;
    for (let b = 0; b < bins.length; b++) nodesLeft += allowed[i * bins.length + b] * bins[b].nodes.length;
    if (nodesLeft > 1) return false;
  }
  return true;
}

/**
 * Removes and returns the branch with the lowest bound, then the deepest, then the oldest. Prunes by the incumbent
 * first.
 */
function takeBranch(tree: Tree): Branch | undefined {
  tree.open = tree.open.filter(({ bound }) => bound < tree.best.value);
  let first: Branch | undefined;
  for (const branch of tree.open) {
    if (
      !first ||
      branch.bound < first.bound ||
      (branch.bound === first.bound && branch.decisions.length > first.decisions.length)
    ) {
      first = branch;
    }
  }
  if (first) tree.open.splice(tree.open.indexOf(first), 1);
  return first;
}

/** A lower bound on the weighted value of every plan. */
export function lowerBound(tree: Tree): number {
  return tree.open.reduce(
    (least, { bound }) => Math.min(least, bound),
    Math.min(tree.given, tree.best.value),
  );
}

/** The largest movers × nodes for which equal nodes are told apart. */
const MAX_DISAGGREGATED_CELLS = 6000;

/**
 * Whether a branch merges equal nodes into bins although side rules may distinguish them, and is small enough to undo
 * that.
 */
export function mayDisaggregate({ instance }: Tree, { kind }: Branch): boolean {
  return (
    kind !== EACH_NODE &&
    hasSideRules(instance.problem) &&
    instance.movers * instance.nodes <= MAX_DISAGGREGATED_CELLS
  );
}

/** Opens a new root with one bin per node, for all plans of at least this branch's slots and at its bound. */
export function disaggregate(
  tree: Tree,
  { slots, decisions, start: _, ...branch }: Branch,
  bound: number,
): void {
  const { stayPrice } = tree.instance.problem;
  // Under `stayPrice` the first decision forbids one mover to stay (`leavingRoots`). It is kept, with the mover's
  // node as the bin.
  const first = stayPrice
    ? decisions.slice(0, 1).map(([kind, i]): Decision => [kind, i, tree.instance.source[i]])
    : [];
  const id = tree.nextId++;
  const root: Branch = { ...branch, kind: EACH_NODE, slots, decisions: first, bound, id, start: [] };
  tree.open.push(root);
  tree.apart = [...tree.apart, root];
}

/** Whether a root with one bin per node already contains the branch. */
export function isDisaggregated(
  { apart, instance }: Tree,
  { kind, slots, decisions, bound }: Branch,
): boolean {
  if (kind === EACH_NODE) return false;
  const leaver = instance.problem.stayPrice ? decisions[0][1] : -1;
  return apart.some(
    (root) => root.slots <= slots && root.bound <= bound && (root.decisions[0]?.[1] ?? -1) === leaver,
  );
}
