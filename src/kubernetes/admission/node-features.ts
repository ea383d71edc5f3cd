/** Features that a node's status declares, and without which the scheduler or the kubelet refuses a pod. */
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import type { NodeSelectorTerm } from '../../model/snapshot/node-scheduling.ts';
import type { ClusterNode } from '../objects/node.ts';
import type { ClusterPod } from '../objects/pod.ts';
import { containersIn } from './pod-security.ts';

interface Feature {
  /** A snapshot gives it to the nodes that have the feature. */
  readonly label: string;
  readonly isOn: (nodeStatus: JsonRecord) => boolean;
  readonly isNeededBy: (podSpec: JsonRecord) => boolean;
}

function declared(name: string, isNeededBy: Feature['isNeededBy']): Feature {
  const isOn = ({ declaredFeatures }: JsonRecord): boolean =>
    Array.isArray(declaredFeatures) && declaredFeatures.includes(name);
  return { label: `restow.dev/${name}`, isOn, isNeededBy };
}

const FEATURES: readonly Feature[] = [
  declared('RestartAllContainersOnContainerExits', (spec) =>
    containersIn(spec).some(({ restartPolicyRules }) =>
      recordsIn(restartPolicyRules).some(({ action }) => action === 'RestartAllContainers'),
    ),
  ),
  declared(
    'UserNamespacesHostNetworkSupport',
    (spec) => spec['hostUsers'] === false && spec['hostNetwork'] === true,
  ),
  declared('VolumeBindMountOptions', (spec) =>
    containersIn(spec).some(({ volumeMounts }) =>
      recordsIn(volumeMounts).some(
        ({ bindMountOptions }) => Array.isArray(bindMountOptions) && bindMountOptions.length > 0,
      ),
    ),
  ),
  {
    label: 'restow.dev/UserNamespaces',
    isOn: ({ runtimeHandlers }) =>
      recordsIn(runtimeHandlers).some((each) => recordAt(each, 'features')['userNamespaces']),
    isNeededBy: (spec) => spec['hostUsers'] === false,
  },
  {
    label: 'restow.dev/SupplementalGroupsPolicy',
    isOn: (status) => recordAt(status, 'features')['supplementalGroupsPolicy'] === true,
    isNeededBy: (spec) => recordAt(spec, 'securityContext')['supplementalGroupsPolicy'] === 'Strict',
  },
];

/** Labels for the features that a node has. */
export function featureLabels({ object }: ClusterNode): [string, string][] {
  const status = recordAt(object.claimed.raw, 'status');
  return FEATURES.filter(({ isOn }) => isOn(status)).map(({ label }) => [label, 'true']);
}

/** The features that a pod needs. One that its own node does not declare is not enforced in this cluster. */
export function featureTerms(
  { object }: ClusterPod,
  { labels }: ClusterNode,
): NodeSelectorTerm[] | undefined {
  const spec = recordAt(object.claimed.raw, 'spec');
  const needed = FEATURES.filter(({ label, isNeededBy }) => labels.has(label) && isNeededBy(spec));
  const matchExpressions = needed.map(({ label }) => ({ key: label, operator: 'Exists' as const }));
  return needed.length > 0 ? [{ matchExpressions }] : undefined;
}
