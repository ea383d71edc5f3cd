import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';

/** The message for a replica on a node that excludes it, by the first rule that it breaks. */
const WHY = {
  'node-affinity': 'which does not match its node selector or affinity',
  'taint-toleration': 'whose taints it does not tolerate',
  'spot-allowed': 'which is a spot node that the workload does not allow',
  'volume-node-affinity': 'which does not match the node affinity of one of its volumes',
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
