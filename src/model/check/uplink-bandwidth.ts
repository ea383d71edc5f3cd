import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { overloaded } from './overloaded.ts';

/** Rule uplink-bandwidth: like `bandwidth`, for the traffic between a node and all others. */
export function uplinkBandwidth(context: CheckContext): Violation[] {
  return overloaded(context, 'uplink-bandwidth');
}
