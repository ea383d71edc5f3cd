/**
 * Clusters with one Service that only some nodes serve, and a judge of whether it can be reached. The generator knows the
 * serving nodes from how it built the cluster, so the judge reads no object and shares no code with the product.
 */
import { Rng } from '../../src/solver/core/rng.ts';
import { controller, deployment, pod } from '../unit/kubernetes/objects.ts';
import { CONTROL_PLANE } from '../unit/kubernetes/outside-traffic.ts';
import { daemonSet, machines, service } from '../unit/kubernetes/platforms.ts';

type Json = Record<string, unknown>;

export interface AnnouncedCluster {
  readonly objects: Json[];
  /** The nodes through which outside traffic can enter. */
  readonly serving: readonly string[];
  readonly isLocal: boolean;
  readonly drained: string[];
}

/** @param gone the nodes that are removed or drained @param hosts the nodes of the Service's pods */
export function isReachable(
  { serving, isLocal }: AnnouncedCluster,
  gone: readonly string[],
  hosts: readonly string[],
): boolean {
  return serving.some((name) => !gone.includes(name) && (!isLocal || hosts.includes(name)));
}

const ROLE = 'node-role.kubernetes.io/control-plane';
const EDGE = { 'example.com/edge': 'true' };
const SPEAKER = { containers: [{ name: 'speaker' }] };
const KUBE_VIP = { containers: [{ name: 'kube-vip' }] };
const BY_METALLB = { 'metallb.io/ip-allocated-from-pool': 'lan' };

const requiring = (...keys: string[]): Json => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: keys.map((key) => ({ matchExpressions: [{ key, operator: 'Exists' }] })),
      },
    },
  },
});

type Setup = [serving: string[], objects: Json[], annotations: Json, type?: string];

function setupsFor(masters: string[], edges: string[]): Setup[] {
  const byKubeVip = { 'kube-vip.io/vipHost': masters[0] };
  const staticPods = masters.map((host) =>
    pod(`kube-vip-${host}`, host, {
      spec: KUBE_VIP,
      annotations: { 'kubernetes.io/config.mirror': 'hash' },
      metadata: controller('v1', 'Node', host),
    }),
  );
  const speakers = (spec: Json): Json[] => daemonSet('speaker', edges.join(' '), { ...SPEAKER, ...spec });
  const binding = {
    apiVersion: 'elbv2.k8s.aws/v1beta1',
    kind: 'TargetGroupBinding',
    metadata: { name: 'ingress', namespace: 'shop' },
    spec: { targetType: 'instance', serviceRef: { name: 'ingress' }, nodeSelector: { matchLabels: EDGE } },
  };
  return [
    [masters, staticPods, byKubeVip],
    [
      masters,
      daemonSet('vip', masters.join(' '), {
        ...KUBE_VIP,
        ...requiring('node-role.kubernetes.io/master', ROLE),
      }),
      byKubeVip,
    ],
    [edges, speakers({ nodeSelector: EDGE }), BY_METALLB],
    // Here kube-vip serves only the API server.
    [edges, [...speakers(requiring('example.com/edge')), ...staticPods], BY_METALLB],
    [edges, [binding], {}, 'NodePort'],
  ];
}

export function announcedCluster(seed: number): AnnouncedCluster {
  const random = new Rng(Math.imul(seed, 0x9e3779b1));
  const named = (prefix: string, least: number, most: number): string[] =>
    Array.from({ length: least + random.below(most - least + 1) }, (_, i) => `${prefix}${i}`);
  const oneOf = <T>(some: readonly T[]): T => some[random.below(some.length)];
  const [masters, edges, workers] = [
    named('m', 1, 3),
    named(oneOf(['edge', 'x']), 1, 4),
    named(oneOf(['agent', 'worker']), 2, 4),
  ];
  const setups = setupsFor(masters, edges);
  const [serving, announcers, annotations, type = 'LoadBalancer'] = setups[seed % setups.length];
  const isLocal = random.below(3) > 0;
  const all = [...masters, ...edges, ...workers];
  const hosts = named('', 1, 2).map(() => oneOf(isLocal ? serving : all));
  const sized = (cpu: number) => ({
    spec: { containers: [{ name: 'main', resources: { requests: { cpu: `${cpu}m` } } }] },
  });
  const objects = [
    ...machines(masters.join(' '), CONTROL_PLANE),
    ...machines(edges.join(' '), EDGE),
    ...machines(workers.join(' ')),
    ...announcers,
    ...deployment('ingress', hosts, sized(500)),
    ...all.flatMap((host) => deployment(`app-${host}`, [host], sized(100 + 100 * random.below(15)))),
    {
      ...service('ingress', { type, externalTrafficPolicy: isLocal ? 'Local' : 'Cluster' }),
      metadata: { name: 'ingress', namespace: 'shop', annotations },
    },
  ];
  return {
    objects,
    serving,
    isLocal,
    drained: [...new Set([hosts[0], ...named('', 0, 2).map(() => oneOf(serving))])],
  };
}
