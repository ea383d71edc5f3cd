import { expect, test } from 'vitest';
import { collectedFrom } from '../../../../../client/cluster/collect.ts';
import { convertObjects } from '../../../../../client/cluster/state.ts';
import { approve } from '../../../../../client/execute/journal/approval.ts';
import { batchesOf } from '../../../../../client/execute/plan/batches.ts';
import { repair } from '../../../../../client/execute/plan/repair.ts';
import { repairInputOf } from '../../../../../client/execute/plan/repair-input.ts';
import { runSpecOf } from '../../../../../client/execute/plan/run-spec.ts';
import { embedded } from '../../../../../client/planner/embedded.ts';
import { movesOf } from '../../../../../src/later-checks/slot-check.ts';
import { withNetwork } from '../../../../../src/network/with-network.ts';
import { random } from '../../../../generate/random.ts';
import { controller, deployment, node, pod } from '../../../kubernetes/objects.ts';

const ZONE = 'topology.kubernetes.io/zone';
const ZONES = ['x', 'y', 'z'];
const SEEDS = Number(process.env['SEEDS'] ?? 60);

/** Replicas are placed without regard to any rule, so skew, overload and latency are often inherited. */
function draw(seed: number) {
  const { int, pick } = random(seed);
  const nodes = Array.from({ length: int(3, 7) }, (_, i) => ({
    name: `n${i}`,
    zone: pick(ZONES),
    price: `${int(1, 9)}`,
    cpu: `${int(3, 10)}`,
  }));
  const apps = Array.from({ length: int(1, 4) }, (_, i) => {
    const name = `app${i}`;
    const homes = [pick(nodes).name, pick(nodes).name].slice(0, int(1, 2));
    const labelSelector = { matchLabels: { app: name } };
    const topologyKey = pick([ZONE, 'kubernetes.io/hostname']);
    const spread = { maxSkew: int(1, 2), topologyKey, whenUnsatisfiable: 'DoNotSchedule', labelSelector };
    return {
      name,
      maxSurge: pick(['25%', '25%', 2]),
      spec: pick([{}, {}, { topologySpreadConstraints: [spread] }]),
      pods: Array.from({ length: int(1, 4) }, (_, k) => ({ name: `${name}-${k}`, node: pick(homes) })),
    };
  });
  const network = {
    latency: {
      pairs: ZONES.flatMap((from, i) =>
        ZONES.slice(i + 1).map((to) => ({ from, to, microseconds: 1000 * int(1, 4) })),
      ),
    },
    calls: apps
      .slice(1, int(1, 3))
      .map(({ name }) => ({ from: 'shop/app0', to: `shop/${name}`, maxLatencyMicroseconds: 1500 })),
  };
  return { nodes, apps, network, batchSize: pick([undefined, 1]), removesNodes: pick([true, false]) };
}

function observe({ nodes, apps }: ReturnType<typeof draw>) {
  const objects = [
    ...nodes.map(({ name, zone, price, cpu }) =>
      node(
        name,
        { cpu },
        {
          labels: { [ZONE]: zone, 'kubernetes.io/hostname': name },
          annotations: { 'restow.dev/price-per-hour': price },
        },
      ),
    ),
    ...apps.flatMap(({ name, maxSurge, spec, pods }) => [
      ...deployment(
        name,
        pods.map((each) => each.node),
        { spec, deployment: { spec: { strategy: { rollingUpdate: { maxSurge } } } } },
      ).filter(({ kind }) => kind !== 'Pod'),
      ...pods.map((each) =>
        pod(each.name, each.node, {
          spec,
          labels: { app: name },
          metadata: controller('apps/v1', 'ReplicaSet', `${name}-1`),
        }),
      ),
    ]),
  ];
  return convertObjects(collectedFrom(objects), {}, 'the test');
}

/** Applies the plan batch by batch, from the journal's fields alone, as a resumed run would. @returns the number of batches */
async function applyUndisturbed(seed: number): Promise<number> {
  const world = draw(seed);
  const { network, batchSize, removesNodes } = world;
  const snapshot = withNetwork(observe(world).snapshot, network);
  const plan = await embedded.plan({ snapshot, options: { workLimit: 20_000, strategy: 'search' } });
  let runSpec = { ...runSpecOf(plan, snapshot, {}), network, approval: approve(plan, snapshot) };
  let batches = 0;
  for (let [slot, moved] = [0, 0]; slot < runSpec.slots.length; batches++) {
    const seen = observe(world);
    const { drift, slots } = await repair(
      repairInputOf(seen, runSpec, { slot, moved }, { ungated: undefined }),
    );
    expect(drift, `seed ${seed}, slot ${slot + 1} after ${moved} moves`).toEqual([]);
    const split = batchesOf(slots[0].moves, seen.collected, batchSize);
    const current = runSpec.slots[slot];
    const moves = [...current.moves.slice(0, moved), ...split.flat()];
    runSpec = { ...runSpec, slots: runSpec.slots.with(slot, { ...current, moves }) };
    for (const { replica, to } of split[0])
      for (const each of world.apps.flatMap(({ pods }) => pods))
        if (each.name === replica) Object.assign(each, { name: `${replica}-new`, node: to });
    if (split.length > 1) moved += split[0].length;
    else [slot, moved] = [slot + 1, 0];
    if (split.length === 1 && removesNodes)
      world.nodes = world.nodes.filter(({ name }) => !current.emptied.includes(name));
  }
  const pods = world.apps.flatMap((app) => app.pods);
  expect(pods.filter(({ name }) => name.endsWith('-new'))).toHaveLength(movesOf(plan.slots).length);
  return batches;
}

test('on an unchanged cluster, a checked plan finishes without a repair', { timeout: 600_000 }, async () => {
  let split = 0;
  for (let seed = 1; seed <= SEEDS; seed++) if ((await applyUndisturbed(seed)) > 1) split++;
  expect(split).toBeGreaterThan(SEEDS / 3);
});
