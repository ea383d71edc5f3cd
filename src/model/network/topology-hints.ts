import { MOST_LOAD } from './routing.ts';

/**
 * Whether Kubernetes sets topology hints for a Service with `topology-mode: Auto`. It expects traffic in proportion to
 * each zone's CPU, and needs enough endpoints to serve every zone without overload.
 * @param cpu the allocatable CPU of each zone that has nodes, in any one unit
 */
export function hasTopologyHints(endpoints: number, cpu: readonly number[]): boolean {
  const total = cpu.reduce((sum, each) => sum + each, 0);
  // The order of operations is the controller's, because exact ties are common.
  const needed = cpu.reduce((sum, each) => sum + Math.ceil((each / total) * endpoints * (1 / MOST_LOAD)), 0);
  return cpu.length > 1 && needed <= endpoints;
}
