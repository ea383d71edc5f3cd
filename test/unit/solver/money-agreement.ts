/** Holds the bounds of `auto`, `ilp` and a warm start against each other's plans. It runs on Node and on workerd. */
import type { Options } from '../../../src/model/options.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { readPlanRequest } from '../../../src/model/read-request.ts';
import { parseAmount } from '../../../src/model/score.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Engine } from '../../../src/solver/core/highs.ts';
import { faultsOf, solveCold } from './cold-start.ts';

/** The snapshot of the day before, when the nodes outside the first location cost a fraction of today's price. */
export function beforePriceRise(today: Snapshot): Snapshot {
  const nodes = today.nodes.map((node) =>
    node.location === today.nodes[0].location
      ? node
      : { ...node, pricePerHour: (0.4 * Number(node.pricePerHour)).toFixed(4) },
  );
  return { ...today, nodes };
}

/** @returns a description of each fault, and the number of calls of HiGHS */
export async function agreeOnMoney(
  snapshot: Snapshot,
  given: Options,
  highs: Engine,
): Promise<{ faults: string[]; calls: number }> {
  const faults: string[] = [];
  let calls = 0;
  const engine: Engine = {
    reset: () => highs.reset(),
    solve(mip, limits) {
      calls += 1;
      return highs.solve(mip, limits);
    },
  };
  async function plan(name: string, asked: Snapshot, options: object): Promise<Plan> {
    const read = readPlanRequest({ snapshot: asked, options: { ...given, ...options } });
    if ('errors' in read) throw new Error(read.errors[0].message);
    const solution = await solveCold(read.snapshot, read.options, engine, 'test');
    faults.push(...faultsOf(solution).map((fault) => `${name}: ${fault}`));
    return solution.plan;
  }
  const from = await plan('earlier', beforePriceRise(snapshot), {});
  const plans = Object.entries({
    auto: await plan('auto', snapshot, {}),
    ilp: await plan('ilp', snapshot, { strategy: 'ilp' }),
    from: await plan('from', snapshot, { from }),
  }).map(([name, { objective }]) => ({ ...objective.levels[0], name }));
  for (const { name, bound } of plans)
    for (const other of plans)
      if ((parseAmount(bound) as bigint) > (parseAmount(other.value) as bigint))
        faults.push(`${name}: the bound ${bound} exceeds the plan of ${other.name}, ${other.value}`);
  return { faults, calls };
}
