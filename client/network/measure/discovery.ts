import type { Node, Pod, Secret } from 'kubernetes-types/core/v1';
import { LABELS } from '../../../src/kubernetes/input/annotations.ts';
import { type ClusterNode, locationOf } from '../../../src/kubernetes/objects/node.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Failure } from '../../terminal/failure.ts';
import { directPost, type Target } from './probe-client.ts';

const NAMESPACE = '/api/v1/namespaces/restow-system';
const SELECTOR = encodeURIComponent('app.kubernetes.io/name=restow-probe');

export interface Discovery {
  readonly port: number;
  /** Whether pod IPs are reachable from here. */
  readonly isDirect: boolean;
  warn(text: string): void;
}

/** One ready probe for each node that has one now. */
export async function discoverProbes(kube: Kube, { port, isDirect, warn }: Discovery): Promise<Target[]> {
  // resourceVersion=0 is served from the API server's cache.
  const [nodes, pods] = await Promise.all([
    kube.get<{ items: Node[] }>('/api/v1/nodes?resourceVersion=0'),
    kube.get<{ items: Pod[] }>(`${NAMESPACE}/pods?resourceVersion=0&labelSelector=${SELECTOR}`),
  ]);
  const probes = new Map(pods.items.filter(isReady).map((pod) => [pod.spec?.nodeName, pod]));
  if (probes.size === 0)
    throw new Failure('no probe is ready: install the Helm chart with --set probe.enabled=true');
  const missing: string[] = [];
  const targets: Target[] = [];
  for (const { metadata: { name = '', labels = {} } = {} } of nodes.items) {
    const pod = probes.get(name);
    const address = pod?.status?.podIP;
    const proxy = `${NAMESPACE}/pods/${pod?.metadata?.name}:${port}/proxy/tasks`;
    if (address === undefined) missing.push(name);
    else
      targets.push({
        name,
        address,
        zone: zoneOf(labels) ?? name,
        post: isDirect ? directPost(address, port) : (envelope) => kube.create(proxy, envelope),
      });
  }
  if (missing.length > 0)
    warn(`no probe is ready on ${missing.length} of ${nodes.items.length} nodes, such as ${missing[0]}`);
  return targets;
}

function isReady({ metadata, status }: Pod): boolean {
  return (
    !metadata?.deletionTimestamp &&
    status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True'
  );
}

function zoneOf(labels: Readonly<Record<string, string>>): string | undefined {
  const first = (names: readonly string[]) => names.map((name) => labels[name]).find(Boolean);
  return locationOf({ region: first(LABELS.region), zone: first(LABELS.zone) } as ClusterNode);
}

/** The token that the chart generated. */
export async function chartToken(kube: Kube): Promise<string> {
  const { data } = await kube.get<Secret>(`${NAMESPACE}/secrets/restow-probe`).catch((error: Error) => {
    throw new Failure(`cannot read the probes' token, so set RESTOW_PROBE_TOKEN: ${error.message}`);
  });
  return Buffer.from(data?.['token'] ?? '', 'base64').toString();
}
