import { expect, test } from 'vitest';
import { loadHighs } from '../../../../server/highs.ts';
import { applyPlan } from '../../../../src/model/apply-plan.ts';
import { trafficBill } from '../../../../src/model/check/bill.ts';
import { formatMoney } from '../../../../src/model/decimal.ts';
import { inForce, targetNodes } from '../../../../src/model/options/in-force.ts';
import { nodesToRemove } from '../../../../src/model/plan/removable.ts';
import { readPlanRequest } from '../../../../src/model/read-request.ts';
import { type Snapshot, workloadKey } from '../../../../src/model/snapshot.ts';
import { createEngine } from '../../../../src/solver/core/highs.ts';
import { solve } from '../../../../src/solver/solve.ts';
import { allFeatures } from '../../../generate/all-features.ts';
import { random } from '../../../generate/random.ts';
import { routedRequest } from '../../../generate/routing.ts';

const engine = createEngine(loadHighs);
const SEEDS = process.env['RESTOW_LONG'] ? 600 : 40;

/** Adds a DaemonSet on all rented nodes that calls one workload or is called by it, and prices for all traffic. */
function withDaemon(snapshot: Snapshot, seed: number): Snapshot {
  const draw = random(seed);
  const nodes = snapshot.nodes.map((node) => ({ ...node, billedWhenEmpty: true }));
  const locations = [...new Set(nodes.map(({ name, location = name }) => location))];
  const ends = draw.shuffled(['daemon', draw.pick(snapshot.workloads.map(workloadKey))]);
  return {
    ...snapshot,
    nodes,
    externals: [...(snapshot.externals ?? []), { name: 'daemon', nodes: nodes.map(({ name }) => name) }],
    calls: [...(snapshot.calls ?? []), { from: ends[0], to: ends[1], stress: `${draw.pick([5, 50, 500])}M` }],
    trafficPrices: locations.flatMap((from) =>
      locations.filter((to) => to !== from).map((to) => ({ from, to, pricePerGB: '0.02' })),
    ),
  };
}

test("beside all other rules, a plan's traffic is that of the cluster which it leaves", async () => {
  let [compared, keeping] = [0, 0];
  for (let seed = 0; seed < SEEDS; seed++) {
    const drawn =
      seed % 3 === 0 ? routedRequest(seed, 8, [3, 4, 3]) : allFeatures(seed, seed % 2 ? 'tiny' : 'larger');
    const request = readPlanRequest({
      snapshot: withDaemon(drawn.snapshot, seed),
      options: { ...drawn.options, workLimit: 5_000 },
    });
    if ('errors' in request) continue;
    const { snapshot, options } = request;
    const { plan, rejected } = await solve(snapshot, options, engine, 'test');
    expect(rejected, `seed ${seed}`).toEqual([]);
    const hasHints = snapshot.workloads.some(({ routing }) => routing === 'zone-hints');
    if (
      !plan.bill.traffic ||
      plan.options.makeRoom ||
      plan.opened?.length ||
      hasHints ||
      snapshot.externals?.length !== 1
    )
      continue;
    const removed = new Set(nodesToRemove(plan));
    const left = snapshot.nodes.map(({ name }) => name).filter((name) => !removed.has(name));
    const after = {
      ...applyPlan(inForce(snapshot, plan.options, targetNodes(plan)), plan),
      externals: [{ name: 'daemon', nodes: left }],
    };
    expect(plan.bill.traffic.after, `seed ${seed}`).toBe(formatMoney(trafficBill(after)));
    compared += 1;
    keeping += Number(plan.options.keep?.nodes.some((name) => !options.keep?.nodes.includes(name)) ?? false);
  }
  expect([compared > SEEDS / 4, keeping > 0]).toEqual([true, true]);
}, 300_000);
