/** The DaemonSets of a cluster, which calls may name. */
import type { Pod } from 'kubernetes-types/core/v1';
import { type JsonRecord, recordAt } from '../input/record.ts';
import { servicesByPod } from '../input/service-selectors.ts';
import { LIMITS } from '../model/limits.ts';
import type { Daemon } from '../model/snapshot/externals.ts';
import { byName } from '../model/snapshot/placement.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { WorkloadRef } from '../model/values/names.ts';
import { controllerOf, type ObjectIndex } from './object-index.ts';

/** The placed pods of each DaemonSet, by `namespace/name`. */
export function podsByDaemon(objects: ObjectIndex): Map<string, Pod[]> {
  const names = new Set(objects.all('Node').map(({ metadata }) => metadata?.name));
  const running = objects
    .all('Pod')
    .filter((pod) => controllerOf(pod)?.kind === 'DaemonSet' && names.has(pod.spec?.nodeName ?? ''));
  const byOwner = Map.groupBy(
    running,
    (pod) => `${pod.metadata?.namespace ?? 'default'}/${controllerOf(pod)?.name}`,
  );
  return new Map(byOwner.entries().filter(([name]) => WorkloadRef.safeParse(name).success));
}

export function daemonsField({ nodes }: Snapshot, objects: ObjectIndex): { daemons?: Daemon[] } {
  const byOwner = podsByDaemon(objects);
  if (byOwner.size === 0) return {};
  const servicesOf = servicesByPod(objects.services);
  const daemons = Array.from(byOwner, ([name, pods]): Daemon => {
    const hosts = new Set(pods.flatMap(({ spec }) => spec?.nodeName ?? []));
    return {
      name,
      ...(hosts.size < nodes.length && { nodes: [...hosts].sort(byName) }),
      ...(!servicesOf(pods[0]).some(spreadsEvenly) && { isLocal: true }),
    };
  });
  return {
    daemons: daemons.sort((a, b) => byName(a.name, b.name)).slice(0, LIMITS.externals),
  };
}

function spreadsEvenly(service: JsonRecord): boolean {
  const { internalTrafficPolicy, trafficDistribution } = recordAt(service, 'spec');
  return internalTrafficPolicy !== 'Local' && trafficDistribution === undefined;
}
