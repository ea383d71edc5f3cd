/** The places that an outage can take, with the names that plans and messages use for them. */
import type { PlaceLevel } from '../snapshot/reserve.ts';
import { type Cluster, domainsOfNodes } from './tree.ts';

/**
 * The name of each node's failure domain, in the order of the nodes. It is undefined for a node without a zone, and
 * for one that could be in any of its cloud's regions.
 */
export function outagePlaces(cluster: Cluster, level: PlaceLevel): (string | undefined)[] {
  const domains = domainsOfNodes(cluster, level);
  if (level === 'cloud') return domains;
  if (level === 'zone') return domains.map((domain) => /^zone (.*)$/s.exec(domain)?.[1]);
  const clouds = domainsOfNodes(cluster, 'cloud');
  const all = Array.from(new Map(domains.map((domain, n) => [domain, clouds[n]])), ([domain, cloud]) => ({
    domain,
    cloud,
    region: domain.slice(cloud.length + 1),
  }));
  const byCloud = Map.groupBy(all, ({ cloud }) => cloud);
  const byRegion = Map.groupBy(all, ({ region }) => region);
  const names = new Map(
    all.map(({ domain, cloud, region }) => {
      if (region === '') return [domain, byCloud.get(cloud)?.length === 1 ? cloud : undefined];
      return [domain, byRegion.get(region)?.length === 1 ? region : domain];
    }),
  );
  return domains.map((domain) => names.get(domain));
}
