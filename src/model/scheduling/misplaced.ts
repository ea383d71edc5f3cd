import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';

/** What replicas that run where they could not arrive are called: by the first of these rules that is in the way. */
const WHY = {
  'node-affinity': 'which its node selector or affinity does not match',
  'taint-toleration': 'without tolerating its taints',
  'spot-allowed': 'which may be reclaimed, and it does not allow spot nodes',
  'volume-node-affinity': "from where one of its volumes can't be reached",
} as const;
export type Misplacing = keyof typeof WHY;

/** One entry of `unmet`. @param count replicas that are left */
export function misplacedReplicas(
  rule: Misplacing,
  { workload, node, count, slot }: { workload: string; node: string; count: number; slot: number },
): Violation {
  const message = `${workload} still has ${counted(count, 'replicas')} on ${node}, ${WHY[rule]}`;
  return { rule, slot, subject: `${workload} ${node}`, excess: String(count), message };
}
