/** A trace as Kubernetes objects. They have no prices, and Restow's flat rates are those of the snapshot. */
import { HOSTNAME } from '../../src/model/scheduling/pod-selection.ts';
import { type Machine, quantitiesOf, rulesOf, type Service, type Trace } from './trace.ts';

const CREATED = '2026-01-01T00:00:00Z';
const READY = [{ type: 'Ready', status: 'True', lastTransitionTime: CREATED }];

export function dumpOf({ machines, services }: Trace): object {
  return {
    apiVersion: 'v1',
    kind: 'List',
    items: [...machines.map(nodeOf), ...services.flatMap(deploymentOf)],
  };
}

function headOf(apiVersion: string, kind: string, name: string, metadata: object): object {
  return {
    apiVersion,
    kind,
    metadata: { name, uid: `${kind}-${name}`, creationTimestamp: CREATED, ...metadata },
  };
}

function nodeOf({ name, size, role }: Machine): object {
  const labels = { [HOSTNAME]: name, 'kubernetes.io/arch': 'amd64', 'kubernetes.io/os': 'linux', role };
  const capacity = quantitiesOf({ ...size, pods: 250 });
  return {
    ...headOf('v1', 'Node', name, { labels }),
    spec: {},
    status: { capacity, allocatable: capacity, conditions: READY },
  };
}

function deploymentOf(service: Service): object[] {
  const { name, hosts, requests } = service;
  const [namespace, labels, replicas] = ['default', { app: name }, hosts.length];
  const spec = {
    containers: [{ name: 'main', image: 'app', resources: { requests: quantitiesOf(requests) } }],
    ...rulesOf(service),
  };
  const controller = {
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    status: { replicas, updatedReplicas: replicas, readyReplicas: replicas, availableReplicas: replicas },
  };
  const ownedBy = (kind: string, owner: string): object => ({
    namespace,
    ownerReferences: [
      { apiVersion: 'apps/v1', kind, name: owner, uid: `${kind}-${owner}`, controller: true },
    ],
  });
  return [
    { ...headOf('apps/v1', 'Deployment', name, { namespace }), ...controller },
    { ...headOf('apps/v1', 'ReplicaSet', `${name}-r`, ownedBy('Deployment', name)), ...controller },
    ...hosts.map((nodeName, i) => ({
      ...headOf('v1', 'Pod', `${name}-r-${i}`, { labels, ...ownedBy('ReplicaSet', `${name}-r`) }),
      spec: { ...spec, nodeName },
      status: { phase: 'Running', conditions: READY },
    })),
  ];
}
