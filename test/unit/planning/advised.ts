import { expect } from 'vitest';
import { embedded, valid } from '../../../client/planner/embedded.ts';
import { loadHighs } from '../../../server/highs.ts';
import { ObjectSet } from '../../../src/kubernetes/objects/object-set.ts';
import type { Options } from '../../../src/model/options.ts';
import { readBaseRequest } from '../../../src/model/read-request.ts';
import { readSnapshot } from '../../../src/model/read-snapshot.ts';
import { withDefaults } from '../../../src/model/request/defaults.ts';
import { ErrorList } from '../../../src/model/values/error-list.ts';
import { prepareCluster, type Settings } from '../../../src/planning/prepare.ts';
import { createReport } from '../../../src/planning/report/report.ts';
import { toRequest } from '../../../src/planning/request.ts';
import { createEngine } from '../../../src/solver/core/highs.ts';
import { solve } from '../../../src/solver/solve.ts';

const engine = createEngine(loadHighs);

/** As in the command, a plan that opens no node does without the offers. */
export const NO_OFFERS = { deferOffers: () => undefined };

/** A dump as every route prepares it. */
export function prepared(objects: unknown, settings: Settings = {}) {
  const errors = new ErrorList();
  const answer = prepareCluster(
    objects,
    { nodePrices: { n1: 10, n2: 1, n3: 1, n4: 1 }, ...settings },
    errors,
  );
  expect(errors.found).toEqual([]);
  expect(readSnapshot(answer.snapshot)).not.toHaveProperty('errors');
  return answer;
}

/** The plan of a dump under its own defaults, with the nodes that it removes and the codes of its warnings. */
export async function advised(objects: unknown, options: Options = {}, settings: Settings = {}) {
  const answer = prepared(objects, { ...NO_OFFERS, ...settings });
  const { snapshot } = answer;
  const { plan, rejected } = await solve(snapshot, withDefaults(snapshot, options), engine, 'test');
  expect(rejected).toEqual([]);
  return {
    ...answer,
    plan,
    removed: [
      ...(plan.returnable ?? []).map(({ node }) => node),
      ...plan.slots.flatMap(({ emptied }) => emptied),
    ],
    codes: answer.warnings
      .map(({ code }) => code)
      .filter((code) => !['absent-kind', 'price-unused'].includes(code)),
  };
}

/** The report on a dump, as the command makes it with `--steps none`. */
export function reported(objects: unknown, options: Options = {}) {
  const cluster = new ObjectSet();
  cluster.add(structuredClone(objects), 'objects');
  const request = valid(toRequest({ cluster, ...NO_OFFERS }, { options: { ...options, steps: ['none'] } }));
  return createReport(valid(readBaseRequest(request)), (each) => embedded.plan(each));
}
