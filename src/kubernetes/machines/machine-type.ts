export type Cloud = 'aws' | 'azure' | 'google';

/** Kinds of instance types that are offered only on request. Shared-core types count as burstable. */
export const SPECIAL_KINDS = ['burstable', 'gpu', 'metal'] as const;
export type SpecialKind = (typeof SPECIAL_KINDS)[number];

/** The built-in facts about one instance type. */
export interface MachineType {
  readonly name: string;
  readonly cloud: Cloud;
  /** As the node reports them, also on shared cores. */
  readonly cpu: number;
  readonly memoryGi: number;
  readonly gpus?: number;
  readonly cpuMaker: 'intel' | 'amd' | 'aws' | 'ampere' | 'microsoft' | 'google' | undefined;
  /** On-demand Linux list price in the cloud's reference region, in USD per hour. */
  readonly price: number;
  /** False for old generations, previews and niche families. They are offered only where no other type is allowed. */
  readonly isPreferred: boolean;
  /** Where the network interfaces limit the pods. */
  readonly maxPods?: number;
  /** Data disks that a node can attach at least. */
  readonly maxDisks: number;
  /** Local disk that a node has at least, in GB; 0 for none. */
  readonly localDiskGb: number;
}

/** Where and when the list prices were read. */
export const PRICE_LISTS: Readonly<Record<Cloud, { region: string; date: string }>> = {
  aws: { region: 'us-east-1', date: '2026-08-06' },
  azure: { region: 'eastus', date: '2026-06-18' },
  google: { region: 'us-central1', date: '2026-07-30' },
};

/** The value of the last step that starts at or below the number of vCPUs. */
export function stepAt(steps: Readonly<Record<number, number>>, cpu: number): number {
  return Object.entries(steps).findLast(([from]) => Number(from) <= cpu)?.[1] ?? 0;
}
