import type { ReadyOptions } from '../../../src/model/options/ready.ts';
import type { Options } from '../../../src/model/options.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { checked, type Solution } from '../../../src/solver/checked.ts';
import type { Engine } from '../../../src/solver/core/highs.ts';
import { ilp } from '../../../src/solver/ilp/index.ts';
import { prepare } from '../../../src/solver/prepare.ts';
import { runStrategy } from '../../../src/solver/run/run-strategy.ts';
import { draft, solve } from '../../../src/solver/solve.ts';

/** As `solve`, but `ilp` gets no plan or bound from `auto`, which would hide a fault of the integer program. */
export async function solveCold(
  snapshot: Snapshot,
  options: Options,
  engine: Engine,
  version: string,
): Promise<Solution> {
  if (options.strategy !== 'ilp') return solve(snapshot, options as ReadyOptions, engine, version);
  const prepared = { ...(await prepare(snapshot, options, version)), strategy: ilp };
  const run = await runStrategy(prepared.problem, ilp, prepared.resolved.workLimit, engine);
  return checked(snapshot, prepared.resolved, ilp, draft(prepared, run));
}

/** The faults that the solver caught itself. It answers despite them, so the plan's figures do not show them. */
export function faultsOf({ plan, rejected }: Solution): string[] {
  return [
    ...rejected.map(({ message }) => `rejected: ${message}`),
    ...plan.warnings.filter(({ code }) => code === 'engine-failed').map(({ message }) => message),
  ];
}
