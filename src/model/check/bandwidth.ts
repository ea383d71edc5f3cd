import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { overloaded } from './overloaded.ts';

/**
 * Rule bandwidth: in every slot, the traffic between two nodes, counting old and new copies, fits into their
 * bandwidth less `bandwidthHeadroom`. Excess in bits per second.
 */
export function bandwidth(context: CheckContext): Violation[] {
  return overloaded(context, 'bandwidth');
}
