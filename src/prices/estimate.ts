import { type Amounts, ONE } from '../kubernetes/input/amounts.ts';
import { builtInType } from '../kubernetes/machines/built-in.ts';
import { gpuCards } from '../kubernetes/objects/gpu-sharing.ts';
import type { ClusterNode } from '../kubernetes/objects/node.ts';
import { formatMoney, money } from '../model/decimal.ts';

/** USD per hour. 2 vCPUs and 8 GiB come to 0.096, the price of an AWS m5.large in us-east-1. */
export const RATES = {
  cpu: '0.032',
  memoryGi: '0.004',
  gpu: '1',
  windowsCpu: '0.046',
  spotPercent: 35n,
} as const;

/**
 * USD per hour for one of Google's cards in us-central1, by the value of GKE's label. N1 bills the first four on top.
 * The others come with their types, and are what the list price leaves above the flat rates for CPU and memory.
 */
const GOOGLE_GPU_RATES: ReadonlyMap<string | undefined, string> = new Map([
  ['nvidia-tesla-t4', '0.35'],
  ['nvidia-tesla-p4', '0.6'],
  ['nvidia-tesla-p100', '1.46'],
  ['nvidia-tesla-v100', '2.48'],
  ['nvidia-l4', '0.53'],
  ['nvidia-tesla-a100', '2.95'],
  ['nvidia-a100-80gb', '4'],
  ['nvidia-h100-80gb', '9.3'],
]);
/** The cards of Google's types with built-in GPUs. Most names state them, and a larger G2 has one for every 12 vCPUs. */
const GOOGLE_CARDS = /^a[23]-\w+-(?<cards>\d+)g|^g2-standard-(?<cpus>24|48|96)$/;

export interface Estimate {
  readonly amount: string;
  /** Whether a flat rate stands for a type or a GPU whose list price is unknown. */
  readonly isGuessed: boolean;
}

/** The estimate for a running node, whose labels say more than its capacity. */
export function estimateNode(node: ClusterNode, capacityType = node.capacityType): Estimate | undefined {
  const rate = GOOGLE_GPU_RATES.get(node.labels.get('cloud.google.com/gke-accelerator'));
  const { cards = 1, cpus = 12 } = GOOGLE_CARDS.exec(node.instanceType ?? '')?.groups ?? {};
  // A node whose cards a DRA driver offers lists none.
  const count = gpuCards(node) || (rate ? (Number(cards) * Number(cpus)) / 12 : 0);
  return estimatePrice(node.capacity, capacityType, node.os, node.instanceType, { count, rate });
}

/**
 * The built-in list price of a known instance type, and flat rates for any other.
 * @param cards the physical GPUs, if the capacity counts slices of them, and the list price of one
 */
export function estimatePrice(
  capacity: Amounts,
  capacityType: string,
  os: string,
  instanceType?: string,
  cards?: { readonly count: number; readonly rate: string | undefined },
): Estimate | undefined {
  // Kubelets report slightly less than the nominal size, and not the same on every node of a type.
  const whole = (resource: string, unit = ONE): bigint => ((capacity.get(resource) ?? 0n) + unit - 1n) / unit;
  const known = builtInType(instanceType);
  const cpus = known ? BigInt(known.cpu) : whole('cpu');
  if (cpus === 0n) return undefined;
  const offered = [...capacity.keys()]
    .filter((name) => name.endsWith('/gpu'))
    .reduce((sum, name) => sum + whole(name), 0n);
  const base = known
    ? money(known.price.toFixed(6))
    : cpus * money(RATES.cpu) + whole('memory', ONE << 30n) * money(RATES.memoryGi);
  // Google attaches GPUs to ordinary types, and bills them on top.
  const attached = known?.gpus ? 0n : BigInt(cards?.count ?? offered);
  const machine = attached > 0n ? base + attached * money(cards?.rate ?? RATES.gpu) : base;
  const licence = os === 'windows' ? cpus * money(RATES.windowsCpu) : 0n;
  return {
    amount: formatMoney((capacityType === 'spot' ? (machine * RATES.spotPercent) / 100n : machine) + licence),
    isGuessed: !cards?.rate && (!known || attached > 0n),
  };
}
