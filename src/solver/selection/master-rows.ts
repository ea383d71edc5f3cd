/** The master's variables and cuts as the first part of a program for HiGHS. */
import type { Program } from '../ilp/program.ts';
import { Sum } from '../ilp/sum.ts';
import type { Fleet } from './fleet.ts';
import type { Inequality } from './inequality.ts';

/** The coefficients of a cut are rounded up to this many steps. */
const CUT_STEPS = 2 ** 16;

/**
 * @returns the variables for the nodes in use of each column, the moves and the slots; and their cost at list prices,
 * which no commitment undercuts
 */
export function addMaster(
  program: Program,
  { problem, columns }: Fleet,
  cuts: readonly Inequality[],
): { point: number[]; cost: Sum } {
  const uppers = [...columns.map(({ most }) => most), problem.maxMoves, problem.maxSlots];
  const lowers = [...columns.map(({ least }) => least), 1, 1];
  const point = uppers.map((upper) => program.column(upper));
  for (const [i, least] of lowers.entries()) program.atMost(new Sum().add(point[i], -1), -least);
  for (const cut of cuts) addCut(program, point, cut);
  const prices = [...columns.map(({ nodes }) => problem.price[nodes[0]]), problem.alpha, problem.alpha];
  return { point, cost: prices.reduce((sum, price, i) => sum.add(point[i], price), new Sum()) };
}

/** Rounds the coefficients up, which keeps the cut valid. */
function addCut(
  program: Program,
  point: readonly number[],
  { nodes, moves, slots, least }: Inequality,
): void {
  const coefficients = [...nodes, moves, slots];
  const largest = Math.max(...coefficients);
  const scale = coefficients.every(Number.isInteger) || largest === 0 ? 1 : CUT_STEPS / largest;
  const row = coefficients.reduce((sum, one, i) => sum.add(point[i], -Math.ceil(one * scale)), new Sum());
  program.atMost(row, -Math.floor(least * scale));
}
