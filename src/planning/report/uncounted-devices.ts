/** The tests of a report leave out the claims and devices that Restow cannot count. Their results say so. */

import { isClaimPin, pinCodesOf } from '../../kubernetes/objects/pin-reasons.ts';
import { replicasOf } from '../../model/replicas/replicas.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { Report } from './format.ts';

type Uncounted = Pick<Report['resilience'], 'uncounted'>;

export function uncountedField({ facts, workloads }: Snapshot): Uncounted {
  const nodes = facts?.untestedDevices?.length ?? 0;
  const claims = workloads.some((workload) =>
    replicasOf(workload).some((replica) => pinCodesOf(replica).some((code) => isClaimPin({ code }))),
  );
  return claims || nodes > 0 ? { uncounted: { claims, nodes } } : {};
}

/** The clause after a statement that there is room. */
export function untestedClaimsText({ uncounted }: Uncounted): string {
  return uncounted?.claims ? ', but Restow cannot tell whether enough devices remain' : '';
}

/** The clause after a statement that room is lacking. */
export function untestedRoomText({ uncounted }: Uncounted): string {
  return uncounted?.nodes && !uncounted.claims ? ', unless uncounted devices give room' : '';
}
