/** The DaemonSets of a cluster, which calls may name. */
import { type JsonRecord, recordAt } from '../input/record.ts';
import { servicesByPod } from '../input/service-selectors.ts';
import { LIMITS } from '../model/limits.ts';
import type { Daemon } from '../model/snapshot/externals.ts';
import { byName } from '../model/snapshot/placement.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { WorkloadRef } from '../model/values/names.ts';
import { controllerOf, type ObjectIndex } from './object-index.ts';

export function daemonsField({ nodes }: Snapshot, objects: ObjectIndex): { daemons?: Daemon[] } {
  const names = new Set(nodes.map(({ name }) => name));
  const running = objects
    .all('Pod')
    .filter((pod) => controllerOf(pod)?.kind === 'DaemonSet' && names.has(pod.spec?.nodeName ?? ''));
  if (running.length === 0) return {};
  const servicesOf = servicesByPod(objects.services);
  const byOwner = Map.groupBy(
    running,
    (pod) => `${pod.metadata?.namespace ?? 'default'}/${controllerOf(pod)?.name}`,
  );
  const daemons = Array.from(byOwner, ([name, pods]): Daemon => {
    const hosts = new Set(pods.flatMap(({ spec }) => spec?.nodeName ?? []));
    return {
      name,
      ...(hosts.size < names.size && { nodes: [...hosts].sort(byName) }),
      ...(!servicesOf(pods[0]).some(spreadsEvenly) && { isLocal: true }),
    };
  });
  return {
    daemons: daemons
      .filter(({ name }) => WorkloadRef.safeParse(name).success)
      .sort((a, b) => byName(a.name, b.name))
      .slice(0, LIMITS.externals),
  };
}

function spreadsEvenly(service: JsonRecord): boolean {
  const { internalTrafficPolicy, trafficDistribution } = recordAt(service, 'spec');
  return internalTrafficPolicy !== 'Local' && trafficDistribution === undefined;
}
