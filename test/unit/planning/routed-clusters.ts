/** Small dumps on AWS, whose nodes cost 140.16 USD a month. A node's first letter is its zone. */
import { TYPE } from '../../generate/bill.ts';
import { controller, deployment, list, node, type PodParts, pod } from '../kubernetes/objects.ts';

type Json = Record<string, unknown>;

export const SAME_ZONE = { trafficDistribution: 'PreferSameZone' };
export const HINTS = { 'service.kubernetes.io/topology-mode': 'Auto' };

/** As a price list, it takes the place of the built-in types, whose offers take long to build. */
export const ONE_TYPE = {
  prices: [{ instanceType: 'm5.xlarge', cpu: 4, memory: '16Gi', pricePerHour: 0.192 }],
};

export function machines(names: string, labels: Json = {}, kubeletVersion = 'v1.34.1'): Json[] {
  const status = { conditions: [{ type: 'Ready', status: 'True' }], nodeInfo: { kubeletVersion } };
  return names.split(' ').map((name) => {
    const own = { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': `us-east-1${name[0]}` };
    return node(name, { cpu: '4' }, { labels: { ...own, [TYPE]: 'm5.xlarge', ...labels }, status });
  });
}

function small(container: Json = {}): Json {
  return { containers: [{ name: 'main', resources: { requests: { cpu: '250m' } }, ...container }] };
}

export function app(name: string, hosts: string, container: Json = {}, parts: PodParts = {}): Json[] {
  return deployment(name, hosts.split(' '), { spec: small(container), ...parts });
}

/** Pods that keep their nodes. */
export function anchors(hosts: string): Json[] {
  return app('anchor', hosts, {}, { annotations: { 'restow.dev/movable': 'false' } });
}

export function daemonSet(name: string, hosts: string, spec: Json = {}, container: Json = {}): Json[] {
  const template = { ...small(container), ...spec };
  const parts = { labels: { app: name }, spec: template, metadata: controller('apps/v1', 'DaemonSet', name) };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata: { name, namespace: 'shop' },
      spec: { template: { spec: template } },
    },
    ...hosts.split(' ').map((host) => pod(`${name}-${host}`, host, parts)),
  ];
}

export function service(app: string, spec: Json = {}, annotations: Json = {}, name = app): Json {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'shop', annotations },
    spec: { selector: { app }, ports: [{ port: 80 }], ...spec },
  };
}

/** Every dump of all namespaces has the Service `kubernetes`. */
export function dumpOf(...objects: (Json | Json[])[]): Json {
  return list(
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'kubernetes', namespace: 'default' } },
    ...objects,
  );
}

/** 20 MB/s each way. If two thirds of that cross zones, it costs 1,401.60 USD a month. */
export function call(from: string, to: string, stress = '20M'): { from: string; to: string; stress: string } {
  return { from: `shop/${from}`, to: `shop/${to}`, stress };
}

export function monthly(perHour: string | undefined): number {
  return Math.round(730 * Number(perHour));
}
