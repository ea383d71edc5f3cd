/**
 * The rows for the rules bandwidth and uplink-bandwidth. For every link and slot:
 *
 *    Σ over calls of load · (callers at one end) · (callees at the other) ≤ the link's limit
 *
 * The products are linearized. The relaxation keeps the row for the final placement, which has no more copies than the
 * last slot.
 */
import type { LinkLimit } from '../../model/problem/bandwidth.ts';
import { LinkLoads } from '../core/link-loads.ts';
import type { Draft } from './draft.ts';
import { addTaken } from './moves.ts';
import type { Program } from './program.ts';
import { Sum } from './sum.ts';

export function bandwidth(draft: Draft): void {
  const { problem, program, moves } = draft;
  if (problem.links.length === 0) return;
  const { allowed } = LinkLoads.of(problem);
  for (const [i, link] of problem.links.entries()) {
    for (let slot = 1; slot <= moves.slots; slot++) {
      const products = productsOf(draft, link, slot);
      const most = products.reduce((sum, { load, one, other }) => sum + load * one.most * other.most, 0);
      if (most <= allowed[i]) continue;
      const traffic = new Sum();
      for (const { load, one, other } of products) traffic.addSum(product(program, one, other), load);
      program.atMost(traffic, allowed[i]);
    }
  }
}

/** A count of copies, and an upper bound on it. */
interface Copies {
  readonly sum: Sum;
  readonly most: number;
}

interface Product {
  readonly load: number;
  readonly one: Copies;
  readonly other: Copies;
}

/** Two products per call: one for each direction across the link. */
function productsOf(draft: Draft, { from, to }: LinkLimit, slot: number): Product[] {
  const { traffic, loads } = draft.problem;
  const farEnd = (workload: number) =>
    to < 0 ? copiesElsewhere(draft, workload, from, slot) : copiesOn(draft, workload, to, slot);
  return traffic
    .flatMap((call, i): Product[] => [
      { load: loads[i], one: copiesOn(draft, call.from, from, slot), other: farEnd(call.to) },
      { load: loads[i], one: copiesOn(draft, call.to, from, slot), other: farEnd(call.from) },
    ])
    .filter(({ one, other }) => one.most * other.most > 0);
}

/** The old and new copies of a workload on a node during a slot; in the relaxation, its replicas there in the end. */
function copiesOn(draft: Draft, workload: number, node: number, slot: number): Copies {
  const { problem, moves, hosted, relaxed, program } = draft;
  const own = hosted[node].filter((group) => problem.groupWorkload[group] === workload);
  const arriving = moves.arriving[node].filter(({ group }) => problem.groupWorkload[group] === workload);
  program.effort(hosted[node].length + moves.arriving[node].length);
  const sum = addTaken(new Sum(), arriving, 1, slot, 1);
  for (const group of own) {
    sum.addConstant(problem.groupCount[group]);
    addTaken(sum, moves.leaving[group], 1, relaxed ? slot : slot - 1, -1);
  }
  return { sum, most: Math.min(program.most(sum), problem.replicas[workload]) };
}

/** The copies of a workload on all other nodes. A replica that moves between two of them counts twice. */
function copiesElsewhere(draft: Draft, workload: number, node: number, slot: number): Copies {
  const { problem, moves, relaxed, program } = draft;
  const replicas = problem.replicas[workload];
  const sum = new Sum().addConstant(replicas).addSum(copiesOn(draft, workload, node, slot).sum, -1);
  if (!relaxed) {
    for (let group = problem.groupStart[workload]; group < problem.groupStart[workload + 1]; group++)
      addTaken(sum, moves.leaving[group], slot, slot, 1);
  }
  return { sum, most: Math.min(program.most(sum), 2 * replicas) };
}

/**
 * Linearizes a · b by a unary expansion of the smaller factor a: for each k, a column is at least b if a ≥ k. Their
 * sum is at least a · b, and can equal it.
 */
function product(program: Program, one: Copies, other: Copies): Sum {
  const [a, b] = one.most <= other.most ? [one, other] : [other, one];
  if (a.sum.terms.size === 0) return new Sum().addSum(b.sum, a.sum.constant);
  if (b.sum.terms.size === 0) return new Sum().addSum(a.sum, b.sum.constant);
  const total = new Sum();
  for (let k = 1; k <= a.most; k++) {
    const column = program.column(b.most);
    const isReached = a.most === 1 ? a.sum : reaches(program, a, k);
    program.atLeast(column, new Sum().addSum(b.sum, 1).addSum(isReached, b.most).addConstant(-b.most));
    total.add(column, 1);
  }
  return total;
}

/** A binary column that is 1 if there are at least k copies. */
function reaches(program: Program, { sum, most }: Copies, k: number): Sum {
  const column = program.column(1);
  program.indicate(new Sum().addSum(sum, 1).addConstant(1 - k), most - k + 1, column);
  return new Sum().add(column, 1);
}
