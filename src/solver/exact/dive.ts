/**
 * A diving heuristic, which looks for a good plan within a branch. It fixes the patterns with the largest shares in
 * the relaxation's solution and solves it again, until the solution is integral or cannot beat the incumbent.
 */
import type { Bins } from './bins.ts';
import { branchOn, sharesOf } from './branch.ts';
import { solveRelaxation } from './column-generation.ts';
import { AT, type Decision, KEPT, TOGETHER, toDomain } from './domain.ts';
import { offer } from './incumbent.ts';
import type { Counter } from './knapsack.ts';
import type { Pattern } from './master-problem.ts';
import { placementOf } from './placement.ts';
import type { Branch, Tree } from './tree-types.ts';

/** Limits of one dive: relaxations, rounds of column generation in each, and counted steps in all. */
const MAX_DEPTH = 60;
const ROUNDS = 12;
const MAX_COUNTED_STEPS = 6e8;

/** @param start patterns that warm-start the first relaxation, as indices into the pool */
export function dive(tree: Tree, branch: Branch, start: readonly number[], counter: Counter): void {
  const { instance } = tree;
  const bins = tree.kinds[branch.kind];
  const decisions: Decision[] = [...branch.decisions];
  const fixed = new Set<string>();
  let basis = start;
  const stepLimit = counter.steps + MAX_COUNTED_STEPS;
  for (let depth = 0; depth < MAX_DEPTH && counter.steps < stepLimit; depth++) {
    const domain = toDomain(instance, bins, decisions);
    if (!domain) return;
    const cutoff = tree.best.value - branch.slots * instance.weights.slot;
    const relaxed = solveRelaxation(
      instance,
      bins,
      domain,
      tree.pools[branch.kind],
      cutoff,
      counter,
      basis,
      ROUNDS,
    );
    if (relaxed.bound >= cutoff || relaxed.patterns.length === 0) return;
    basis = relaxed.basis;
    const target = placementOf(instance, bins, relaxed);
    if (target) offer(tree, target, counter);
    if (!branchOn(instance, bins, domain, sharesOf(instance, bins, relaxed), relaxed)) return;
    const unfixed = relaxed.patterns
      .filter(({ pattern }) => bins.anonymous || bins.bins[pattern.bin].nodes.length === 1)
      .filter(({ pattern }) => !fixed.has(keyOf(pattern)))
      .sort((a, b) => b.share - a.share);
    if (unfixed.length === 0) return;
    for (const [rank, { pattern, share }] of unfixed.entries()) {
      if (rank > 0 && share < 0.95) break;
      fixed.add(keyOf(pattern));
      decisions.push(...decisionsFixing(bins, pattern));
    }
  }
}

/** The decisions that put a pattern's movers on one node of its bin. */
function decisionsFixing(bins: Bins, { bin, items }: Pattern): Decision[] {
  const there = items.map((i): Decision => [AT, i, bin]);
  if (bins.bins[bin].nodes.length === 1) return [[KEPT, bin, 0], ...there];
  return [...there, ...items.slice(1).map((i): Decision => [TOGETHER, items[0], i])];
}

function keyOf({ bin, items }: { bin: number; items: readonly number[] }): string {
  return `${bin}:${items.join(',')}`;
}
