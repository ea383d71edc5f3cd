import type { PodSpec } from 'kubernetes-types/core/v1';
import { HOSTNAME, ZONE } from '../../src/model/scheduling/pod-selection.ts';
import { type App, SIDECAR } from './apps.ts';

const PRIORITIES = { 'system-cluster-critical': 2_000_000_000, 'system-node-critical': 2_000_001_000 };

export function quantities(millicores: number, mebibytes = 0): Record<string, string> {
  return { ...(millicores && { cpu: `${millicores}m` }), ...(mebibytes && { memory: `${mebibytes}Mi` }) };
}

export function templateSpec(app: App): PodSpec {
  const labelSelector = { matchLabels: { app: app.name } };
  const ownNode = { weight: 100, podAffinityTerm: { topologyKey: HOSTNAME, labelSelector } };
  const container = {
    name: 'main',
    image: app.name,
    resources: { requests: quantities(app.cpu, app.memory), limits: quantities(0, app.memoryLimit) },
    volumeMounts: [...app.emptyDirs, ...(app.hasClaim ? ['data'] : [])].map((name) => ({
      name,
      mountPath: `/${name}`,
    })),
    ...(app.hasProbe && { readinessProbe: { tcpSocket: { port: 8080 } } }),
    ...(app.hasPreStop && { lifecycle: { preStop: { sleep: { seconds: 10 } } } }),
  };
  return {
    containers: [container],
    volumes: app.emptyDirs.map((name) => ({ name, emptyDir: {} })),
    ...(app.priorityClass && { priorityClassName: app.priorityClass }),
    ...(app.kind === 'DaemonSet' && { tolerations: [{ operator: 'Exists' }] }),
    ...(app.kind === 'Job' && { restartPolicy: 'Never' }),
    ...(app.zoneSpread && {
      topologySpreadConstraints: [
        { maxSkew: 1, topologyKey: ZONE, whenUnsatisfiable: app.zoneSpread, labelSelector },
      ],
    }),
    ...(app.prefersOwnNode && {
      affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [ownNode] } },
    }),
  };
}

/** The template, and what admission, the controller and the scheduler add to it. */
export function podSpec(app: App, nodeName: string, claimName: string): PodSpec {
  const spec = {
    ...templateSpec(app),
    nodeName,
    priority: app.priorityClass ? PRIORITIES[app.priorityClass] : 0,
  };
  if (app.hasSidecar) {
    const resources = { requests: quantities(SIDECAR.cpu, SIDECAR.memory), limits: quantities(2000, 1024) };
    spec.containers.push({ name: 'istio-proxy', image: 'proxyv2', resources });
    spec.volumes?.push({ name: 'istio-data', emptyDir: {} });
  }
  if (app.hasClaim) spec.volumes?.push({ name: 'data', persistentVolumeClaim: { claimName } });
  return spec;
}
