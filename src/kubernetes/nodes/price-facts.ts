import type { Facts } from '../../model/snapshot/facts.ts';
import { cloudRegions } from '../machines/cloud-regions.ts';
import type { Prices } from '../prices.ts';
import { type ClusterNode, locationOf } from './node.ts';

/** @param prices has priced all nodes */
export function priceFacts(nodes: readonly ClusterNode[], prices: Prices): Facts {
  return prices.isEstimated ? { flatRateNodes: [...prices.guessed], ...providerFacts(nodes, prices) } : {};
}

/** Names the nodes with guessed prices at other providers, and those of the large clouds, if a cluster has both. */
function providerFacts(nodes: readonly ClusterNode[], prices: Prices): Facts {
  const regions = cloudRegions(nodes);
  const inClouds = regions.flatMap((region) => (region.cloud ? region.nodes : []));
  const guessed = regions
    .flatMap((region) => (region.cloud ? [] : region.nodes))
    .filter((node) => locationOf(node) !== undefined && !prices.isStated(node));
  if (inClouds.length === 0 || guessed.length === 0) return {};
  const namesOf = (some: readonly ClusterNode[]): string[] => some.map(({ name }) => name);
  return { guessedNodes: namesOf(guessed), cloudNodes: namesOf(inClouds) };
}
