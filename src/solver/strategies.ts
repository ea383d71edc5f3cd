import type { STRATEGY_CHOICES } from '../model/options.ts';
import type { Problem } from '../model/problem.ts';
import { recreate } from './baselines/recreate.ts';
import { rollingUpdate } from './baselines/rolling-update.ts';
import { exact } from './exact/exact.ts';
import { heuristic } from './heuristic/heuristic.ts';
import { ilp } from './ilp/index.ts';
import { pipeline } from './pipeline/pipeline.ts';
import { bandwidthAware } from './policies/bandwidth-aware.ts';
import { callGraphAware } from './policies/call-graph-aware.ts';
import { hybrid } from './policies/hybrid.ts';
import { latencyAware } from './policies/latency-aware.ts';
import { policyStrategy } from './policies/policy-strategy.ts';
import { target } from './policies/target.ts';
import { search } from './search/index.ts';
import type { Strategy } from './strategy.ts';

/** Every strategy by the name that `options.strategy` has for it. A new one is a line here and a name there. */
const BY_NAME: Record<Exclude<(typeof STRATEGY_CHOICES)[number], 'auto'>, Strategy> = {
  // The paper's: fast at any size, proves little.
  heuristic,
  // For large deployments: starts from the heuristic, states a gap.
  search,
  // For small ones: proofs by branch and price.
  exact,
  // The paper's integer program: proofs by HiGHS, where its model is small enough.
  ilp,
  // The paper's baselines RC and RU, to compare with.
  recreate,
  'rolling-update': rollingUpdate,
  // A placement from outside.
  target,
  // Aims other than money.
  'call-graph-aware': policyStrategy(callGraphAware),
  'latency-aware': policyStrategy(latencyAware),
  'bandwidth-aware': policyStrategy(bandwidthAware),
  hybrid: policyStrategy(hybrid),
};

export const STRATEGIES: readonly Strategy[] = Object.values(BY_NAME);

export function strategyFor(choice: (typeof STRATEGY_CHOICES)[number], _problem?: Problem): Strategy {
  return choice === 'auto' ? pipeline : BY_NAME[choice];
}
