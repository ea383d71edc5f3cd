import type { STRATEGY_CHOICES } from '../model/options.ts';
import type { Problem } from '../model/problem.ts';
import { pipeline, rebalancing } from './auto/pipeline.ts';
import { withSmallerCatalogFirst } from './auto/smaller-catalog.ts';
import { warmIlp } from './auto/warm-ilp.ts';
import { withZoneMinimums } from './auto/zone-minimums.ts';
import { recreate } from './baselines/recreate.ts';
import { rollingUpdate } from './baselines/rolling-update.ts';
import type { Strategy } from './core/strategy.ts';
import { exact } from './exact/exact.ts';
import { heuristic } from './heuristic/heuristic.ts';
import { isHinted } from './objective/topology-hints.ts';
import { bandwidthAware } from './policies/bandwidth-aware.ts';
import { callGraphAware } from './policies/call-graph-aware.ts';
import { hybrid } from './policies/hybrid.ts';
import { latencyAware } from './policies/latency-aware.ts';
import { policyStrategy } from './policies/policy-strategy.ts';
import { target } from './policies/target.ts';
import { search } from './search/index.ts';

/** Every strategy by its name in `options.strategy`. A new one needs a line here and a name in `STRATEGY_CHOICES`. */
const BY_NAME: Record<Exclude<(typeof STRATEGY_CHOICES)[number], 'auto'>, Strategy> = {
  // The paper's heuristic: fast at any size, with a weak bound.
  heuristic,
  // Local search for large deployments, with a Lagrangian bound.
  search,
  // Branch and price, which proves small deployments optimal.
  exact,
  // The paper's integer program on HiGHS, from the plan of a short run of `auto`.
  ilp: warmIlp,
  // The paper's baselines RC and RU, for comparison.
  recreate,
  'rolling-update': rollingUpdate,
  // Schedules the moves to a given placement.
  target,
  // Policies with objectives other than money.
  'call-graph-aware': policyStrategy(callGraphAware),
  'latency-aware': policyStrategy(latencyAware),
  'bandwidth-aware': policyStrategy(bandwidthAware),
  hybrid: policyStrategy(hybrid),
};

export const STRATEGIES: readonly Strategy[] = Object.values(BY_NAME);

export function strategyFor(choice: (typeof STRATEGY_CHOICES)[number], problem?: Problem): Strategy {
  if (choice === 'auto' && problem?.rebalance) return rebalancing;
  if (choice === 'auto') return problem && isHinted(problem) ? withZoneMinimums : pipeline;
  const strategy = BY_NAME[choice];
  const needsHelp = problem?.ceilings?.length && [search, exact].includes(strategy);
  return needsHelp ? withSmallerCatalogFirst(strategy) : strategy;
}
