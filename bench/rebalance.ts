/** `npm run bench -- rebalance`: spreading after a zone's outage, beside priced soft spreads. */
import { embedded } from '../client/planner/embedded.ts';
import { applyPlan } from '../src/model/apply-plan.ts';
import type { Plan } from '../src/model/plan.ts';
import { HOSTNAME, podDemands, ZONE } from '../src/model/scheduling/pod-selection.ts';
import type { Snapshot } from '../src/model/snapshot.ts';
import { afterOutage, unevenIn } from '../test/generate/zone-outage.ts';

function withPricedSpreads(snapshot: Snapshot): Promise<Plan> {
  const workloads = snapshot.workloads.map((workload) => {
    const soft = {
      maxSkew: 1,
      whenUnsatisfiable: 'ScheduleAnyway',
      labelSelector: { matchLabels: { app: workload.name } },
    } as const;
    const added = [ZONE, HOSTNAME].map((topologyKey) => ({ ...soft, topologyKey }));
    return { ...workload, topologySpreadConstraints: [...podDemands(workload).constraints, ...added] };
  });
  const keep = { nodes: snapshot.nodes.map(({ name }) => name) };
  return embedded.plan({
    snapshot: { ...snapshot, workloads },
    options: { keep, preferencePrice: '0.001', strategy: 'search' },
  });
}

const options = { rebalance: true };
for (const [seed, nodes] of [...Array.from({ length: 10 }, (_, i) => [701 + i, 12]), [711, 999]]) {
  const snapshot = afterOutage(seed, nodes);
  const today = await embedded.plan({ snapshot, options: { ...options, maxMoves: 0 } });
  const begun = process.cpuUsage();
  const plan = await embedded.plan({ snapshot, options });
  const seconds = process.cpuUsage(begun).user / 1e6;
  const second = await embedded.plan({ snapshot: applyPlan(snapshot, plan), options });
  const priced = nodes > 12 ? undefined : (await withPricedSpreads(snapshot)).objective.moves;
  const { moves, levels } = plan.objective;
  const [before, after] = [today, plan].map(({ placement }) => unevenIn(placement));
  console.log(
    JSON.stringify({
      seed,
      nodes,
      before,
      after,
      moves,
      bound: levels.at(-1)?.bound,
      priced,
      again: second.objective.moves,
      seconds,
    }),
  );
}
