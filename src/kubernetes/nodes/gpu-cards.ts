/** The cards of nodes whose GPUs Alibaba's extender or HAMi shares by memory. */
import { recordAt, recordsIn } from '../../input/record.ts';
import { type Devices, MAX_DEVICES } from '../../model/snapshot/devices.ts';
import { type Amounts, ONE } from '../input/amounts.ts';
import { isGpuShare } from '../objects/gpu-sharing.ts';
import type { ClusterNode } from '../objects/node.ts';
import type { ClusterPod } from '../objects/pod.ts';

const ALIYUN = { memory: 'aliyun.com/gpu-mem', count: 'aliyun.com/gpu-count' };
const HAMI = { slots: 'nvidia.com/gpu', memory: 'nvidia.com/gpumem', cores: 'nvidia.com/gpucores' };

type Cards = NonNullable<ClusterNode['cards']>;

function annotation({ object }: ClusterNode | ClusterPod, key: string): string {
  const value = recordAt(object.claimed.raw, 'metadata', 'annotations')[key];
  return typeof value === 'string' ? value : '';
}

/** HAMi writes JSON, and before that `id,slots,memory,cores,type,numa,health:` for each card. */
function hamiCards(node: ClusterNode): Cards | undefined {
  const text = annotation(node, 'hami.io/node-nvidia-register');
  let rows: unknown[][];
  try {
    rows = text.startsWith('[')
      ? recordsIn(JSON.parse(text)).map((card) =>
          ['id', 'count', 'devmem', 'devcore', 'type', 'numa', 'health'].map((key) => card[key]),
        )
      : text.split(':').flatMap((card) => (card ? [card.split(',')] : []));
  } catch {
    return undefined;
  }
  const sizes = new Set(rows.map((row) => row.slice(1, 4).join()));
  const [slots, memory, cores] = (rows[0] ?? []).slice(1, 4).map(Number);
  const isUsable =
    rows.every((row) => String(row[6]) === 'true' && !row.includes('mig')) && !text.includes('"mig"');
  if (sizes.size !== 1 || !isUsable) return undefined;
  return {
    ids: rows.map(([id]) => String(id)),
    capacity: { [HAMI.slots]: slots, [HAMI.memory]: memory, [HAMI.cores]: cores },
  };
}

function aliyunCards({ allocatable }: ClusterNode): Cards | undefined {
  const [count, memory] = [ALIYUN.count, ALIYUN.memory].map((name) =>
    Number((allocatable.get(name) ?? 0n) / ONE),
  );
  if (count < 1 || count > MAX_DEVICES) return undefined;
  return {
    ids: Array.from({ length: count }, (_, i) => `${i}`),
    capacity: { [ALIYUN.memory]: Math.floor(memory / count) },
  };
}

/** Whether the requests are for a stated amount of one card, which then fits any card of these sizes. */
function isPartOfCard(requests: Amounts, capacity: Cards['capacity']): boolean {
  const amountOf = (name: string): number => Number((requests.get(name) ?? 0n) / ONE);
  const isKnown = [...requests].every(
    ([name, amount]) => amount === 0n || !isGpuShare(name) || name in capacity,
  );
  const memory = HAMI.memory in capacity ? HAMI.memory : ALIYUN.memory;
  // HAMi gives a pod that states no memory, or all cores, a card to itself.
  const isOne = memory === ALIYUN.memory || (amountOf(HAMI.slots) === 1 && amountOf(HAMI.cores) < 100);
  return isKnown && isOne && amountOf(memory) > 0 && amountOf(memory) <= capacity[memory];
}

/**
 * Adds the cards of the nodes on which every GPU pod holds a known part of one card. Other nodes offer no shares.
 * @param isReplica whether the snapshot lists the pod, so that its card is counted
 */
export function withCards(
  nodes: readonly ClusterNode[],
  pods: readonly ClusterPod[],
  isReplica: (pod: ClusterPod) => boolean,
): ClusterNode[] {
  const found = nodes.map((node) => hamiCards(node) ?? aliyunCards(node));
  const byNode = Map.groupBy(pods, ({ nodeName, nominatedNode }) => nodeName ?? nominatedNode);
  // A snapshot would spread a share over several cards of a smaller model, which these schedulers do not.
  const smallest: Record<string, number> = {};
  for (const [name, amount] of found.flatMap((cards) => Object.entries(cards?.capacity ?? {})))
    smallest[name] = Math.min(amount, smallest[name] ?? amount);
  return nodes.map((node, n) => {
    const { ids = [], capacity = {} } = found[n] ?? {};
    const users = (byNode.get(node.name) ?? []).filter(({ requests }) =>
      [...requests].some(([name, amount]) => amount > 0n && (isGpuShare(name) || name in capacity)),
    );
    const isModelled =
      ids.length > 0 &&
      ids.length <= MAX_DEVICES &&
      Object.values(capacity).every((amount) => Number.isSafeInteger(amount) && amount > 0) &&
      users.every((pod) => isReplica(pod) && isPartOfCard(pod.requests, capacity));
    const allocatable = new Map([...node.allocatable].filter(([name]) => name !== ALIYUN.memory));
    if (!isModelled) return allocatable.size < node.allocatable.size ? { ...node, allocatable } : node;
    for (const [name, amount] of Object.entries(capacity))
      allocatable.set(name, BigInt(amount * ids.length) * ONE);
    const movable = Object.fromEntries(Object.keys(capacity).map((name) => [name, smallest[name]]));
    return {
      ...node,
      allocatable,
      cards: { ids, capacity, mayMove: (requests) => isPartOfCard(requests, movable) },
    };
  });
}

export function devicesOf({ cards }: ClusterNode): { devices?: Devices } {
  return cards ? { devices: { count: cards.ids.length, capacity: cards.capacity } } : {};
}

/** The card that the pod's scheduler has given it. */
export function deviceOf(pod: ClusterPod, { cards }: ClusterNode): { device?: number } {
  const id =
    annotation(pod, 'ALIYUN_COM_GPU_MEM_IDX') ||
    /GPU-[^,]*/.exec(annotation(pod, 'hami.io/vgpu-devices-allocated'))?.[0];
  const device = cards?.ids.indexOf(id ?? '') ?? -1;
  return device < 0 ? {} : { device };
}
