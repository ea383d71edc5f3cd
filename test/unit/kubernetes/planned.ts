import { expect } from 'vitest';
import { loadHighs } from '../../../server/highs.ts';
import type { ClusterSnapshot, Given } from '../../../src/kubernetes/to-snapshot.ts';
import { checkPlan } from '../../../src/model/check/index.ts';
import { type Options, resolveOptions } from '../../../src/model/options.ts';
import { readSnapshot } from '../../../src/model/read-snapshot.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { solve } from '../../../src/solver/solve.ts';
import { converted, type list } from './objects.ts';

const engine = createEngine(loadHighs);
/** Nodes n1, n2, … cost 10, 1, 1, … unless said otherwise. */
const PRICES = { n1: 10, n2: 1, n3: 1, n4: 1 };

export interface Planned {
  /** `shop/web-0 n1>n2`, of all slots. */
  moves: string[];
  emptied: string[];
  slots: number;
  /** `shop/api n2`: pending, and where one would fit in the end. */
  wouldFit: string[] | undefined;
  answer: ClusterSnapshot;
}

/** The best plan of a dump. It has passed the check; so has the snapshot. */
export async function planned(
  objects: ReturnType<typeof list>,
  nodePrices: Record<string, string | number> = PRICES,
  options: Options = {},
  given: Given = {},
): Promise<Planned> {
  const answer = converted(objects, { nodePrices, ...given });
  // The whole conversion always adds `defaults`, which mark a snapshot as converted.
  const snapshot = { ...answer.snapshot, defaults: {} };
  expect(readSnapshot(snapshot)).toEqual({ snapshot });
  const { plan, rejected } = await solve(snapshot, options, engine, 'test');
  expect(rejected).toEqual([]);
  expect(checkPlan(snapshot, resolveOptions(snapshot, options), plan).violations).toEqual([]);
  return {
    moves: plan.slots.flatMap(({ moves }) =>
      moves.map(({ workload, replica, from, to }) => `${workload.split('/')[0]}/${replica} ${from}>${to}`),
    ),
    emptied: plan.slots.flatMap(({ emptied }) => emptied),
    slots: plan.slots.length,
    wouldFit: plan.wouldFit?.map(({ workload, node }) => `${workload} ${node}`),
    answer,
  };
}
