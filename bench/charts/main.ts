/**
 * `npm run bench -- charts [FIRST_SEED]`: clusters of common charts and databases, beside a model of Karpenter, with
 * and without the search for a safe placement. bench/results/charts.md has the method.
 */
import { plan as planned, toSnapshot } from '../../client/library.ts';
import { setbacksOf } from '../../src/model/advice/setbacks.ts';
import { nodesToRemove } from '../../src/model/plan/removable.ts';
import type { Plan } from '../../src/model/plan.ts';
import { withDefaults } from '../../src/model/request/defaults.ts';
import { checked } from '../../src/solver/checked.ts';
import { createEngine, loadHighsNode } from '../../src/solver/core/highs.ts';
import { prepare } from '../../src/solver/prepare.ts';
import { runStrategy } from '../../src/solver/run/run-strategy.ts';
import { draft } from '../../src/solver/solve.ts';
import { printRow } from '../fleets/measure.ts';
import { drawCluster } from './cluster.ts';
import { clusterAfter, floorOf, rolled } from './disruption.ts';
import { dumpOf } from './dump.ts';
import { consolidate } from './karpenter.ts';

const engine = createEngine(loadHighsNode);
const first = Number(process.argv[2] ?? 1);

async function timed<Result>(work: () => Result | Promise<Result>): Promise<[Result, number]> {
  const before = process.cpuUsage();
  const result = await work();
  const { user, system } = process.cpuUsage(before);
  return [result, Math.round((user + system) / 1000)];
}

async function measure(seed: number, isUntidy: boolean): Promise<Record<string, number>> {
  const made = drawCluster(24, seed, isUntidy);
  const peer = consolidate(made);
  const { snapshot } = toSnapshot(dumpOf(made), { estimatePrices: true });
  const prepared = await prepare(snapshot, withDefaults(snapshot, { restarts: 'evictable' }), 'bench');
  const { problem, strategy, resolved } = prepared;
  const [run, searchMs] = await timed(() => runStrategy(problem, strategy, resolved.workLimit, engine));
  // Only `auto` looks for a safe placement, so another name turns that off.
  const [plain, plainMs] = await timed(() =>
    draft({ ...prepared, resolved: { ...resolved, strategy: 'search' } }, run),
  );
  const [safe, safeMs] = await timed(() => draft(prepared, run));
  const [{ plan, rejected }, checkMs] = await timed(() => checked(snapshot, resolved, strategy, safe));
  if (rejected.length > 0 || plan.cost.after !== plain.cost.after)
    throw new Error(`seed ${seed}: a wrong plan`);
  const lost = (each: Plan): number => setbacksOf(snapshot, each, () => undefined).preferences.length;
  const after = clusterAfter(made, plan);
  const later = toSnapshot(dumpOf(rolled(after, seed)), { estimatePrices: true });
  const second = await planned(later.snapshot, { restarts: 'evictable' });
  const peerSecond = consolidate(rolled(peer, seed));
  return {
    nodes: after.hosts.length,
    peerNodes: peer.hosts.length,
    moves: plan.objective.moves,
    peerEvictions: peer.evictions,
    floor: floorOf(made, after),
    peerFloor: floorOf(made, peer),
    secondMoves: second.objective.moves,
    secondFreed: nodesToRemove(second).length,
    peerSecondEvictions: peerSecond.evictions,
    peerSecondFreed: peer.hosts.length - peerSecond.hosts.length,
    lost: lost(plan),
    lostWithout: lost(plain),
    cpuMs: searchMs + safeMs + checkMs,
    cpuMsWithout: searchMs + plainMs + checkMs,
  };
}

for (const kind of ['tidy', 'untidy']) {
  const totals: Record<string, number> = {};
  for (let seed = first; seed < first + 10; seed++) {
    const row = await measure(seed, kind === 'untidy');
    for (const [name, value] of Object.entries(row)) totals[name] = (totals[name] ?? 0) + value;
    if (seed === first) printRow('cluster', 'seed', ...Object.keys(row));
    printRow(kind, seed, ...Object.values(row));
  }
  printRow(kind, 'all', ...Object.values(totals));
}
