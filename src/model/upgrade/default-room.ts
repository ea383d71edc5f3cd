/** Up to release 0.18, the conversion of a cluster put no room for a zone's loss into the default reserve. */
import type { PlanClaim } from '../plan.ts';
import { withoutDefaultRoom } from '../snapshot/reserve.ts';
import type { Snapshot } from '../snapshot.ts';
import { isUpTo018 } from './plan.ts';

/** The snapshot with the default reserve that the plan's release gave it, and so with that release's digest. */
export function withReserveOf(plan: PlanClaim, snapshot: Snapshot): Snapshot {
  const { defaults } = snapshot;
  if (!defaults?.reserve || !isUpTo018(plan)) return snapshot;
  return { ...snapshot, defaults: { ...defaults, reserve: withoutDefaultRoom(defaults.reserve) } };
}
