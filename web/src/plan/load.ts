import type { Copy, ReportNode, Size } from '../../../client/report/nodes.ts';

export type Phase = 'running' | 'old' | 'new';
export type Load = Record<Phase | 'before', Size> & { pods: Record<Phase, number> };

/** @param step 0 is before the plan, 1 to n are its slots, and n + 1 is after it */
function phaseAt({ arrives = -1, leaves = Infinity }: Copy, step: number): Phase | undefined {
  if (step < arrives || step > leaves) return undefined;
  if (step === arrives) return 'new';
  return step === leaves ? 'old' : 'running';
}

export function loadAt({ copies }: ReportNode, step: number): Load {
  const load: Load = {
    before: [0, 0],
    running: [0, 0],
    old: [0, 0],
    new: [0, 0],
    pods: { running: 0, old: 0, new: 0 },
  };
  for (const copy of copies) {
    if (!copy.arrives) add(load.before, copy.size);
    const phase = phaseAt(copy, step);
    if (!phase) continue;
    add(load[phase], copy.size);
    load.pods[phase]++;
  }
  return load;
}

function add(sum: Size, size: Size): void {
  sum[0] += size[0];
  sum[1] += size[1];
}

export function total(load: Load, resource: number): number {
  return load.running[resource] + load.old[resource] + load.new[resource];
}
