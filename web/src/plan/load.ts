import type { ReportNode, ReportPod, Size } from '../../../src/planning/report/format.ts';

type PodState = 'running' | 'old' | 'new';
export type Load = Record<PodState | 'before', Required<Size>> & { pods: Record<PodState, number> };

export const RESOURCES = [
  { key: 'cpu', short: 'CPU', title: 'CPU, cores', unit: 1000 },
  { key: 'memory', short: 'Mem', title: 'Memory, GiB', unit: 2 ** 30 },
  { key: 'gpu', short: 'GPU', title: 'GPUs', unit: 1 },
] as const;

/** @param step 0 is before the plan, 1 to n are its slots, and n + 1 is after it */
function stateAt({ arrives = -1, leaves = Infinity }: ReportPod, step: number): PodState | undefined {
  if (step < arrives || step > leaves) return undefined;
  if (step === arrives) return 'new';
  return step === leaves ? 'old' : 'running';
}

export function loadAt({ pods }: ReportNode, step: number): Load {
  const load: Load = {
    before: { cpu: 0, memory: 0, gpu: 0 },
    running: { cpu: 0, memory: 0, gpu: 0 },
    old: { cpu: 0, memory: 0, gpu: 0 },
    new: { cpu: 0, memory: 0, gpu: 0 },
    pods: { running: 0, old: 0, new: 0 },
  };
  for (const pod of pods) {
    if (!pod.arrives) add(load.before, pod.size);
    const state = stateAt(pod, step);
    if (!state) continue;
    add(load[state], pod.size);
    load.pods[state]++;
  }
  return load;
}

function add(sum: Required<Size>, size: Size): void {
  sum.cpu += size.cpu;
  sum.memory += size.memory;
  sum.gpu += size.gpu ?? 0;
}

export function total(load: Load, resource: keyof Size): number {
  return load.running[resource] + load.old[resource] + load.new[resource];
}
