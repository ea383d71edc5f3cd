/** Lifting the rules about GPUs. */
import { resolveGpuHeadroom } from '../../model/snapshot/gpu-headroom.ts';
import { byName } from '../../model/snapshot/placement.ts';
import { type LiftRule, withNodes } from '../lift-rule.ts';

/** Lifting pools the node's devices. */
export const deviceCapacity: LiftRule = {
  rule: 'device-capacity',
  subjects: ({ snapshot }) =>
    snapshot.nodes.flatMap(({ name, devices }) => (devices ? name : [])).sort(byName),
  lift: (request, subjects) =>
    withNodes(request, ({ devices, ...node }) =>
      devices && !subjects.has(node.name) ? { ...node, devices } : node,
    ),
  words: (_, node) => `a share must fit on one device of ${node}`,
};

export const gpuHeadroom: LiftRule = {
  rule: 'gpu-headroom',
  subjects: ({ options }) => (resolveGpuHeadroom(options.gpuHeadroom) ? ['gpuHeadroom'] : []),
  lift: ({ snapshot, options }, subjects) => ({
    snapshot,
    options: subjects.size > 0 ? { ...options, gpuHeadroom: {} } : options,
  }),
  words: () => 'idle GPUs must keep CPU and memory beside them (gpuHeadroom)',
};
