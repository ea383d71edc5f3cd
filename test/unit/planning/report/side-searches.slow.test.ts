import { expect, test } from 'vitest';
import { plan } from '../../../../client/library.ts';
import { embedded } from '../../../../client/planner/embedded.ts';
import type { Options } from '../../../../src/model/options.ts';
import { briefly } from '../../../../src/planning/report/step-effort.ts';
import { catalogOf, drawFleet, fleetSnapshot, machineTypes } from '../../../generate/fleet.ts';

test('on a large cluster, a short search saves about as much as the usual one', async () => {
  const snapshot = fleetSnapshot(drawFleet(400, 1, { hasRules: true }));
  const reserved: Options = { reserve: { rollouts: true, nodeLoss: true } };
  const request = { snapshot, options: { ...reserved, openable: catalogOf(machineTypes(2), 200) } };
  const solved = { request, plan: await plan(snapshot, reserved) };
  const short = await embedded.plan(briefly(solved, 0.03));
  const usual = await plan(request);
  expect(Number(short.bill.saved)).toBeGreaterThan(0.98 * Number(usual.bill.saved));
  expect((await embedded.plan(briefly(solved))).bill).toEqual(usual.bill);
});
