/** The calls whose charge a plan pays for if it rises, but for whose fall it moves no pod. */

import { patchableCalls } from '../network/patchable.ts';
import { callRouting, type LocalRoute } from '../network/routes.ts';
import type { Call, Snapshot } from '../snapshot.ts';
import { type Asked, goalOf } from './goals.ts';

export interface RiseOnly {
  /** The routes that the call may take, the assumed one first. Undefined is the even route. The largest rise counts. */
  readonly routes: readonly (LocalRoute | undefined)[];
  /** Whether the route is unknown, so that the bill counts no fall either. */
  readonly isUnknown: boolean;
}

/**
 * A call is rise-only if its route is unknown, or if a patch of its Service removes its charge without a move.
 * @param snapshot with stand-ins
 */
export function riseOnlyCalls(snapshot: Snapshot, options: Asked): (call: Call) => RiseOnly | undefined {
  // A plan that makes room promises no saving.
  if (!snapshot.facts?.routing || !snapshot.trafficPrices?.length || options.makeRoom) return () => undefined;
  const asksToGather =
    goalOf(options) === 'network' || options.communicationPrice !== undefined || options.holdLocations;
  const patchable = new Set(asksToGather ? [] : patchableCalls(snapshot));
  const routingOf = callRouting(snapshot);
  return (call) => {
    const routes = routingOf(call);
    if (routes.length > 1) return { routes, isUnknown: true };
    return patchable.has(call) && !routes[0] ? { routes, isUnknown: false } : undefined;
  };
}
