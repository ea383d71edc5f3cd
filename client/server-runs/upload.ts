import { carriedBy, underRules } from '../../src/later-checks/under-rules.ts';
import type { Service } from '../claims/service.ts';
import type { Kube } from '../cluster/kube.ts';
import { prepareLive } from '../cluster/live.ts';
import { pricesFrom } from '../cluster/prices.ts';
import { assumedBy } from '../cluster/state.ts';
import { planOf } from './approved-plan.ts';

/**
 * The server keeps what a person has stated. Its last snapshot also says on what terms new nodes are priced.
 * @param priceFile replaces that snapshot's prices
 */
export async function uploadCluster(
  kube: Kube,
  service: Service,
  planId: string,
  priceFile: string | undefined,
  warn: (text: string) => void,
): Promise<void> {
  const plan = await planOf(service, planId);
  const last = await service.latestSnapshot();
  const sources = priceFile === undefined ? { earlier: last } : { prices: pricesFrom(priceFile, warn) };
  // A pin that only this plan's request has lifted must hold for later plans.
  const assumed = assumedBy({
    ...plan,
    assumptions: { ...plan.assumptions, unpin: last.assumptions?.unpin },
  });
  const { snapshot } = await prepareLive(kube, sources, { estimatePrices: false, ...assumed });
  const measured = underRules(snapshot, { rules: { workloads: carriedBy(plan).rules?.workloads } });
  await service.send(measured, warn, 'cluster');
}
