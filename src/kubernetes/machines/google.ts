import { type MachineType, stepAt } from './machine-type.ts';

const SHAPES = ['standard', 'highmem', 'highcpu'] as const;

interface Series {
  readonly cpuMaker: MachineType['cpuMaker'];
  /** USD per hour for a vCPU and for a GiB. */
  readonly rates: readonly [cpu: number, memory: number];
  /** GiB per vCPU of the standard, highmem and highcpu shapes, rounded down to whole GiB after N1. */
  readonly memory: readonly number[];
  readonly sizes: readonly number[];
  /** Attachable disks by vCPUs. Default 127. */
  readonly disks?: Readonly<Record<number, number>>;
}

const N4_SIZES = [2, 4, 8, 16, 32, 48, 64, 80];
const N4_DISKS = { 1: 15, 16: 31 };
/** The lowest limits among the fourth generation, for series whose own are not known. */
const FEW_DISKS = { 1: 3, 4: 7, 8: 15, 16: 31 };

// biome-ignore format: one series a row
const SERIES: Readonly<Record<string, Series>> = {
  n1: { cpuMaker: 'intel', rates: [0.031611, 0.004237], memory: [3.75, 6.5, 0.9], sizes: [2, 4, 8, 16, 32, 64, 96] },
  e2: { cpuMaker: undefined, rates: [0.02181159, 0.00292353], memory: [4, 8, 1], sizes: [2, 4, 8, 16, 32] },
  n2: { cpuMaker: 'intel', rates: [0.031611, 0.004237], memory: [4, 8, 1], sizes: [...N4_SIZES, 96] },
  n2d: { cpuMaker: 'amd', rates: [0.027502, 0.003686], memory: [4, 8, 1], sizes: [...N4_SIZES, 96] },
  t2d: { cpuMaker: 'amd', rates: [0.027502, 0.003686], memory: [4], sizes: [1, 2, 4, 8, 16, 32, 48, 60] },
  t2a: { cpuMaker: 'ampere', rates: [0.0249, 0.0034], memory: [4], sizes: [1, 2, 4, 8, 16, 32, 48] },
  c2: { cpuMaker: 'intel', rates: [0.033982, 0.004555], memory: [4], sizes: [4, 8, 16, 30, 60] },
  c2d: { cpuMaker: 'amd', rates: [0.029563, 0.003959], memory: [4, 8, 2], sizes: [2, 4, 8, 16, 32, 56, 112] },
  c3: { cpuMaker: 'intel', rates: [0.03465, 0.003938], memory: [4, 8, 2], sizes: [4, 8, 22, 44, 88, 176], disks: N4_DISKS },
  c3d: { cpuMaker: 'amd', rates: [0.029563, 0.003959], memory: [4, 8, 2], sizes: [4, 8, 16, 30, 60, 90, 180, 360], disks: N4_DISKS },
  n4: { cpuMaker: 'intel', rates: [0.03119, 0.00354], memory: [4, 8, 2], sizes: N4_SIZES, disks: N4_DISKS },
  n4d: { cpuMaker: 'amd', rates: [0.02911, 0.00331], memory: [4, 8, 2], sizes: [...N4_SIZES, 96], disks: FEW_DISKS },
  n4a: { cpuMaker: 'google', rates: [0.02646, 0.00301], memory: [4, 8, 2], sizes: [1, 2, 4, 8, 16, 32, 48, 64], disks: FEW_DISKS },
  c4: { cpuMaker: 'intel', rates: [0.03465, 0.003938], memory: [3.75, 7.75, 2], sizes: [2, 4, 8, 16, 24, 32, 48, 96, 144, 192, 288], disks: { 1: 7, 4: 15, 8: 31 } },
  c4n: { cpuMaker: 'intel', rates: [0.05544, 0.006301], memory: [3.75, 7.75, 2], sizes: [2, 4, 8, 16, 24, 48, 96, 192], disks: FEW_DISKS },
  c4a: { cpuMaker: 'google', rates: [0.03086, 0.00351], memory: [4, 8, 2], sizes: [1, 2, 4, 8, 16, 32, 48, 64, 72], disks: { 1: 7, 4: 15, 16: 31 } },
  c4d: { cpuMaker: 'amd', rates: [0.0327035, 0.00375335], memory: [3.875, 7.875, 1.875], sizes: [2, 4, 8, 16, 32, 48, 64, 96, 192, 384], disks: FEW_DISKS },
};

/** The share of a vCPU that is billed. Each has 4 GiB per billed vCPU, and reports two vCPUs. */
const SHARED_CORE = { 'e2-micro': 0.25, 'e2-small': 0.5, 'e2-medium': 1 };

/** Series, shape, vCPUs and the rest, as in `c3-standard-8-lssd` or `n2-custom-4-8192`. */
export const GOOGLE_NAME =
  /^(?:([a-z]\d[a-z]?)-)?(standard|high\w+|\w+mem|\w+gpu|custom|micro|small|medium)(?:-(\d+)(.*))?$/;

export function googleTypes(): MachineType[] {
  const regular = Object.entries(SERIES).flatMap(([series, { memory, sizes }]) =>
    memory.flatMap((ratio, i) =>
      sizes
        .filter((cpu) => `${series}-${SHAPES[i]}-${cpu}` !== 'e2-highmem-32')
        .map((cpu) => {
          const shape = `${series}-${SHAPES[i]}`;
          // The larger C3D highcpu sizes have 59 GiB for every 30 vCPUs.
          const exact = shape === 'c3d-highcpu' && cpu >= 30 ? (cpu / 30) * 59 : cpu * ratio;
          const memoryGi = series === 'n1' ? Math.round(exact * 100) / 100 : Math.floor(exact);
          return googleType(`${shape}-${cpu}`, series, cpu, memoryGi);
        }),
    ),
  );
  const shared = Object.entries(SHARED_CORE).map(([name, share]) => ({
    ...googleType(name, 'e2', share, 4 * share),
    cpu: 2,
    maxDisks: 15,
  }));
  return [...regular, googleType('n1-standard-1', 'n1', 1, 3.75), ...shared];
}

/** Custom types state their size in their name. Most series charge 5 % more for them. */
export function googleCustomType(name: string): MachineType | undefined {
  const [, series = 'n1', cpu, memoryMi] = /^(?:(e2|n2d?|n4)-)?custom-(\d{1,3})-(\d{3,7})$/.exec(name) ?? [];
  if (!Number(cpu)) return undefined;
  const type = googleType(name, series, Number(cpu), Number(memoryMi) / 1024);
  return { ...type, price: 1.05 * type.price, isPreferred: false };
}

function googleType(name: string, series: string, cpu: number, memoryGi: number): MachineType {
  const { cpuMaker, rates, disks } = SERIES[series];
  return {
    name,
    cloud: 'google',
    cpu,
    memoryGi,
    cpuMaker,
    price: cpu * rates[0] + memoryGi * rates[1],
    isPreferred: series !== 'n1',
    maxDisks: disks ? stepAt(disks, cpu) : 127,
    localDiskGb: 0,
  };
}
