/** GPUs that a node offers in slices: how many cards it has, and which pods hold a part of one. */
import { recordAt } from '../../input/record.ts';
import { type Amounts, ONE } from '../input/amounts.ts';
import type { ClusterNode } from './node.ts';
import type { ClusterPod } from './pod.ts';

/** Parts of one card, which HAMi, Volcano, Koordinator and the clouds' extenders place by card. */
const SHARE =
  /^(nvidia\.com\/gpu(mem|cores)|aliyun\.com\/gpu-(mem|core)|volcano\.sh\/(vgpu-|gpu-memory)|koordinator\.sh\/gpu|tencent\.com\/vcuda-|gpu\.intel\.com\/(millicores|memory))/;
/** KAI and Run:ai hold a shared card with a pod of their own in one of these namespaces. */
const RESERVATIONS = ['kai-resource-reservation', 'runai-reservation'];
/** How many instances of a MIG profile fit one card, by its compute slices. */
const MIG_INSTANCES: Readonly<Record<string, number>> = { 1: 7, 2: 3, 3: 2 };

function cardsOfHami({ object }: ClusterNode): number | undefined {
  const register = recordAt(object.claimed.raw, 'metadata', 'annotations')['hami.io/node-nvidia-register'];
  return String(register).match(/GPU-/g)?.length;
}

export function isGpuShare(resource: string): boolean {
  return SHARE.test(resource);
}

export function isGpuReservation({ namespace, controllers }: ClusterPod): boolean {
  return controllers.length === 0 && RESERVATIONS.includes(namespace);
}

/** Whether the pod's place depends on what each card of a node has left, in a way that a snapshot does not model. */
export function sharesGpu(pod: ClusterPod, node: ClusterNode): boolean {
  const annotations = recordAt(pod.object.claimed.raw, 'metadata', 'annotations');
  return (
    isGpuReservation(pod) ||
    ['gpu-fraction', 'gpu-memory'].some((key) => key in annotations) ||
    (!node.cards?.mayMove?.(pod.requests) &&
      [...pod.requests].some(
        ([resource, amount]) =>
          amount > 0n && (SHARE.test(resource) || (resource === 'nvidia.com/gpu' && cardsOfHami(node))),
      ))
  );
}

/** Drops the shares that only the sharing scheduler counts. The node does not list them, yet is not overloaded. */
export function withoutUnlistedShares(requests: Amounts, { allocatable }: ClusterNode): Amounts {
  const kept = [...requests].filter(([resource]) => allocatable.has(resource) || !SHARE.test(resource));
  return kept.length < requests.size ? new Map(kept) : requests;
}

/** The physical cards of a node. */
export function gpuCards(node: ClusterNode): number {
  const { labels, capacity } = node;
  const stated = (key: string): number | undefined => {
    const text = labels.get(key) ?? '';
    return /^[1-9]\d{0,5}$/.test(text) ? Number(text) : undefined;
  };
  const amountOf = (name: RegExp): number =>
    [...capacity].reduce((sum, [key, amount]) => sum + (name.test(key) ? Number(amount / ONE) : 0), 0);
  const profile =
    labels.get('cloud.google.com/gke-gpu-partition-size') ??
    labels.get('nvidia.com/gpu.product')?.split('-MIG-')[1];
  const clients =
    stated('cloud.google.com/gke-max-shared-clients-per-gpu') ?? stated('nvidia.com/gpu.replicas') ?? 1;
  // NVIDIA's count is of MIG instances where those are offered as GPUs.
  const devices = stated('nvidia.com/gpu.count') ?? amountOf(/^(?!koordinator).*\/gpu(\.shared)?$/) / clients;
  return (
    node.gpuCards ??
    cardsOfHami(node) ??
    (amountOf(/^aliyun\.com\/gpu-count$/) || Math.ceil(devices / (MIG_INSTANCES[profile?.[0] ?? ''] ?? 1)))
  );
}
