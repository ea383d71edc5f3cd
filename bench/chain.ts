/** `npm run bench -- chain [NODES,…] [SEED] [SNAPSHOTS] [COLD_EVERY]`: plans from the last plan, beside cold ones. */
import { startFrom } from '../src/model/options/from.ts';
import type { Plan } from '../src/model/plan.ts';
import { drawFleet, fleetSnapshot, hasRoom, type TestFleet, take } from '../test/generate/fleet.ts';
import { type Random, random } from '../test/generate/random.ts';
import { strandingShare } from '../test/solver/kube-scheduler.ts';
import { measure, printRow } from './fleets/measure.ts';

const [sizes = [30, 100, 650], [seed] = [101], [snapshots] = [50], [coldEvery] = [1]] = process.argv
  .slice(2)
  .map((list) => list.split(',').map(Number));
/** Random orders for each node loss. Repairs could learn the solver's own orders by heart. */
const ORDERS = 5;
const reserve = { rollouts: true, nodeLoss: true };
const mean = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0) / values.length;

/** Changes 1 % of the pods. In turn, a pod ends, a workload gains one, and one is replaced on another node. */
function churn({ machines, services }: TestFleet, draws: Random): void {
  const pods = services.flatMap((service) => service.on.map(() => service));
  for (let changed = 0; changed < pods.length / 100; ) {
    const [service, target, kind] = [draws.pick(pods), draws.pick(machines), changed % 3];
    const at = draws.int(0, service.on.length - 1);
    const isAllowed =
      service.rule === 'spread' ? target.zone === service.on[at].zone : !service.on.includes(target);
    if (kind === 0 ? service.on.length === 1 : !isAllowed || !hasRoom(target, service)) continue;
    // Scaling could break a spread.
    if (service.isPinned || (kind < 2 && service.rule === 'spread')) continue;
    if (kind !== 1) take(service.on.splice(at, 1)[0], service, -1);
    if (kind !== 0) {
      take(target, service, 1);
      service.on.push(target);
    }
    changed += 1;
  }
}

/** Of the earlier moves whose source still has such a pod, the share that the plan has too. */
function keptShare({ services }: TestFleet, earlier: Plan, plan: Plan): number {
  const movesOf = ({ slots }: Plan) => slots.flatMap(({ moves }) => moves);
  const pods = Map.groupBy(
    services.flatMap(({ name, on }) => on.map((machine) => `default/${name} ${machine.name}`)),
    String,
  );
  const planned = Map.groupBy(movesOf(plan), ({ workload, from, to }) => `${workload} ${from} ${to}`);
  const possible = movesOf(earlier).filter(({ workload, from }) => pods.get(`${workload} ${from}`)?.pop());
  const kept = possible.filter(({ workload, from, to }) => planned.get(`${workload} ${from} ${to}`)?.pop());
  return kept.length / possible.length;
}

printRow('Nodes', 'Bill against cold, %', 'Moves kept, %', 'Stranded, %', 'CPU s', 'Cold CPU s', 'Ratio');
for (const nodes of sizes) {
  const [fleet, draws] = [drawFleet(nodes, seed, { hasRules: true }), random(seed)];
  const [dearer, kept, stranded, seconds, coldSeconds]: number[][] = [[], [], [], [], []];
  let { plan: earlier } = await measure(fleetSnapshot(fleet), { reserve });
  for (let turn = 1; turn <= snapshots; turn++) {
    churn(fleet, draws);
    const snapshot = fleetSnapshot(fleet);
    const warm = await measure(snapshot, { reserve, from: startFrom(earlier) });
    kept.push(100 * keptShare(fleet, earlier, warm.plan));
    seconds.push(warm.seconds);
    earlier = warm.plan;
    if (turn % coldEvery > 0) continue;
    const cold = await measure(snapshot, { reserve });
    dearer.push(100 * (Number(warm.plan.cost.after) / Number(cold.plan.cost.after) - 1));
    coldSeconds.push(cold.seconds);
    stranded.push(100 * strandingShare(snapshot, warm.plan, ORDERS));
  }
  const cpu = [mean(seconds), mean(coldSeconds)];
  printRow(nodes, mean(dearer), mean(kept), mean(stranded), ...cpu, cpu[0] / cpu[1]);
}
