import type { Node, Pod } from 'kubernetes-types/core/v1';
import { recordAt, recordsIn } from '../../input/record.ts';
import { CORDONED, DO_NOT_DISRUPT, SCALE_DOWN_DISABLED } from '../pins/annotations.ts';
import { isStaticPod } from '../pods/daemons.ts';

const ROLE = /^(control-?plane|master|etcd|api-server|arbiter|controller\+worker)$/;
/** Keys whose value is the role: kOps, older AKS Engine, k0s. */
const ROLE_KEYS = [
  'kubernetes.io/role',
  'kubernetes.azure.com/role',
  'node.kubernetes.io/role',
  'node.k0sproject.io/role',
];
/** MicroK8s, minikube, Mirantis, and the etcd members of k3s and RKE2. */
const MARK =
  /^(node\.kubernetes\.io\/microk8s-controlplane|minikube\.k8s\.io\/primary|com\.docker\.ucp\.manager|etcd\.(k3s|rke2)\.cattle\.io\/node-name)$/;
const COMPONENT = /^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)(-|$)/;

/** Why a node must not be removed even when empty. Local volumes are a further reason, which snapshots add. */
export function retentionOf(
  node: Node,
  pods: readonly Pod[] = [],
): 'control-plane' | 'virtual' | 'annotation' | undefined {
  const labels = recordAt(node, 'metadata', 'labels');
  const annotations = recordAt(node, 'metadata', 'annotations');
  const taints = recordsIn(node.spec?.taints).map(({ key, value }) => [key, value] as const);
  const marks = [...Object.entries(labels), ...Object.entries(annotations), ...taints];
  if (marks.some(marksControlPlane) || pods.some(isControlPlanePod)) return 'control-plane';
  if (labels['type'] === 'virtual-kubelet' || labels['eks.amazonaws.com/compute-type'] === 'fargate')
    return 'virtual';
  return isAnnotatedToStay(node) ? 'annotation' : undefined;
}

export function isAnnotatedToStay(node: Node): boolean {
  const annotations = recordAt(node, 'metadata', 'annotations');
  // A run sets the autoscalers' annotations itself while it works on a node.
  if (Object.keys(annotations).some((key) => key === CORDONED || key.startsWith('restow.dev/shielded')))
    return false;
  return [...DO_NOT_DISRUPT, 'karpenter.sh/do-not-consolidate', SCALE_DOWN_DISABLED].some(
    (key) => annotations[key] === 'true',
  );
}

function marksControlPlane([key, value]: readonly [unknown, unknown]): boolean {
  if (typeof key !== 'string' || value === 'false') return false;
  const role = ROLE_KEYS.includes(key) ? value : /^node(?:-role)?\.kubernetes\.io\/(.+)/.exec(key)?.[1];
  return (typeof role === 'string' && ROLE.test(role)) || MARK.test(key);
}

function isControlPlanePod(pod: Pod): boolean {
  return COMPONENT.test(pod.metadata?.name ?? '') && isStaticPod(pod);
}
