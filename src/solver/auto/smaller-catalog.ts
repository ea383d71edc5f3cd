/**
 * Helps a named strategy under the limit of a node group. Its relaxation ignores the limit, so it tends to spend that
 * on the wrong types. It therefore first searches a catalog that fits the limit, and then the whole one.
 */
import { DEFAULT_WORK_LIMIT } from '../../model/options.ts';
import type { Problem } from '../../model/problem.ts';
import type { Engine } from '../highs.ts';
import { better, evaluate, isProved, levelsOf, trivialBounds } from '../levels.ts';
import { decodeRun, encodeRun } from '../run-state.ts';
import { EMPTY_SCHEDULE, rowsOf } from '../schedule.ts';
import type { StepResult, Strategy } from '../strategy.ts';
import { withNodesClosed } from '../type-limit/choose.ts';
import { pipeline } from './pipeline.ts';

/** The shares of the work limit after which the choice of nodes ends, and the search among them. */
const SHARES = { choice: 0.4, smaller: 0.8 };
const MOST_CHOICE_WORK = 1_000_000;
const NO_STATE = new Uint8Array(0);

/** `state` is the strategy's own, and `work` that of all steps. */
interface Checkpoint extends StepResult {
  /** The new nodes that the smaller catalog keeps. Absent once the search of the whole one has begun. */
  chosen?: number[] | undefined;
  /** Set in a second pass, where they cost nothing: a local search rarely opens a node that must replace several. */
  arePaid?: boolean | undefined;
}

export function withSmallerCatalogFirst(strategy: Strategy): Strategy {
  return {
    ...strategy,
    start: () => NO_STATE,
    async step(problem, bytes, units, engine, workLimit = DEFAULT_WORK_LIMIT) {
      const before: Checkpoint | undefined = bytes.length > 0 ? decodeRun(bytes) : undefined;
      const start = before ?? (await chooseNodes(problem, engine, workLimit));
      const next = await advance(strategy, problem, start, { units, engine, workLimit });
      const { chosen: _, arePaid: __, ...result } = next;
      return { ...result, state: encodeRun(next), work: next.work - (before?.work ?? 0) };
    },
  };
}

/** The default strategy knows the limit, so a short run of it chooses the nodes. Its moves are not used. */
async function chooseNodes(given: Problem, engine: Engine, workLimit: number): Promise<Checkpoint> {
  const problem = { ...given, lesser: undefined, from: undefined, typeLimit: undefined };
  const units = Math.min(MOST_CHOICE_WORK, Math.ceil(SHARES.choice * workLimit));
  let found = await pipeline.step(problem, pipeline.start(problem), units, engine, units);
  let { work } = found;
  // A step ends early before a long call of HiGHS.
  for (; !found.done && work < units; work += found.work)
    found = await pipeline.step(problem, found.state, units - work, engine, units);
  const { best, bounds, engineFailed } = found;
  const trivial = trivialBounds(problem);
  return {
    ...{ state: NO_STATE, best: EMPTY_SCHEDULE, done: false, proved: false, binding: [], work },
    // A named strategy's bounds must also hold without the reserve and the room for pending pods.
    bounds: problem.reserve || problem.room ? trivial : trivial.with(0, bounds[0]),
    chosen: [...new Set(Array.from(rowsOf(best), ([, target]) => target))],
    ...(engineFailed !== undefined && { engineFailed }),
  };
}

async function advance(
  strategy: Strategy,
  problem: Problem,
  { chosen, arePaid, state, ...before }: Checkpoint,
  { units, engine, workLimit }: { units: number; engine: Engine; workLimit: number },
): Promise<Checkpoint> {
  const searched = chosen ? withOnly(problem, new Set(chosen), arePaid) : problem;
  const end = chosen ? Math.ceil(SHARES.smaller * workLimit) : workLimit;
  const most = Math.max(1, Math.min(units, end - before.work));
  const found = await strategy.step(
    searched,
    state.length > 0 ? state : strategy.start(searched),
    most,
    engine,
    workLimit,
  );
  const work = before.work + found.work;
  const best = better(problem, evaluate(problem, before.best), evaluate(problem, found.best))
    ? before.best
    : found.best;
  // The bounds of the smaller catalog say nothing about the whole one.
  const bounds = chosen || found.bounds[0] < before.bounds[0] ? before.bounds : found.bounds;
  const proved = isProved(levelsOf(problem, evaluate(problem, best)), bounds);
  const next = { ...found, best, bounds, proved, work, done: found.done && (proved || !chosen) };
  if (!chosen || (!found.done && work < end)) return { ...next, chosen, arePaid };
  const hasSecondPass = !arePaid && !found.proved && work < end;
  return { ...next, state: NO_STATE, ...(hasSecondPass && { chosen, arePaid: true }) };
}

function withOnly(problem: Problem, chosen: ReadonlySet<number>, arePaid = false): Problem {
  const isLimited = (node: number) => problem.ceilings?.some(({ weight }) => weight[node] > 0);
  const closed = [...problem.nodeNames.keys()].filter((node) => isLimited(node) && !chosen.has(node));
  const price = problem.price.map((each, node) =>
    arePaid && isLimited(node) && chosen.has(node) ? 0 : each,
  );
  return withNodesClosed({ ...problem, price }, closed);
}
