/** A cluster as kubectl would list it. Its nodes belong to a Karpenter NodePool. */
import { HOSTNAME, ZONE } from '../../src/model/scheduling/pod-selection.ts';
import { CREATED, EBS, objectsOf } from './app-objects.ts';
import { quantities } from './pod-spec.ts';
import { ALLOCATABLE, type Cluster, type Host } from './scheduler.ts';

const NOW = '2026-08-20T08:00:00Z';
const NODE_LABELS = {
  'topology.kubernetes.io/region': 'us-east-1',
  'node.kubernetes.io/instance-type': 'm5.xlarge',
  'kubernetes.io/os': 'linux',
  'kubernetes.io/arch': 'amd64',
  'karpenter.sh/nodepool': 'general',
  'karpenter.sh/capacity-type': 'on-demand',
  'karpenter.sh/registered': 'true',
  'karpenter.sh/initialized': 'true',
};
const NODE_CLAIM = {
  requirements: [
    { key: 'karpenter.sh/capacity-type', operator: 'In', values: ['on-demand'] },
    { key: 'kubernetes.io/arch', operator: 'In', values: ['amd64'] },
    { key: 'karpenter.k8s.aws/instance-category', operator: 'In', values: ['c', 'm', 'r'] },
  ],
  nodeClassRef: { group: 'karpenter.k8s.aws', kind: 'EC2NodeClass', name: 'default' },
  expireAfter: '720h',
};
const NODE_POOL = {
  apiVersion: 'karpenter.sh/v1',
  kind: 'NodePool',
  metadata: { name: 'general' },
  spec: { template: { spec: NODE_CLAIM } },
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
};
const STORAGE_CLASS = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'gp3', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: EBS,
  volumeBindingMode: 'WaitForFirstConsumer',
};

export function dumpOf({ hosts, pods }: Cluster): object {
  const apps = Map.groupBy(pods, ({ app }) => app);
  const namespaces = Array.from(
    Map.groupBy(apps.keys(), ({ namespace }) => namespace),
    ([name, members]) => {
      const labels = members.some(({ hasSidecar }) => hasSidecar) ? { 'istio-injection': 'enabled' } : {};
      return { apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } };
    },
  );
  const workloads = [...apps].flatMap(([app, own]) =>
    objectsOf(
      app,
      own.flatMap(({ host }) => host ?? []),
    ),
  );
  return {
    apiVersion: 'v1',
    kind: 'List',
    items: [...hosts.flatMap(nodeOf), ...namespaces, STORAGE_CLASS, NODE_POOL, ...workloads],
  };
}

function nodeOf({ name, zone }: Host): object[] {
  const pods = String(ALLOCATABLE.pods);
  const drivers = [{ name: EBS, nodeID: name, topologyKeys: [ZONE], allocatable: { count: 25 } }];
  return [
    {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: {
        name,
        creationTimestamp: CREATED,
        labels: { [HOSTNAME]: name, [ZONE]: zone, ...NODE_LABELS },
      },
      spec: { providerID: `aws:///${zone}/${name}` },
      status: {
        capacity: { ...quantities(4000, 15_680), pods, 'ephemeral-storage': '80Gi' },
        allocatable: {
          ...quantities(ALLOCATABLE.cpu, ALLOCATABLE.memory),
          pods,
          'ephemeral-storage': '71Gi',
        },
        conditions: [{ type: 'Ready', status: 'True', lastHeartbeatTime: NOW }],
      },
    },
    { apiVersion: 'storage.k8s.io/v1', kind: 'CSINode', metadata: { name }, spec: { drivers } },
  ];
}
