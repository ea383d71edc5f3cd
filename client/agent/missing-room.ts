/** Tests whether the cluster has the room for the outages that the agent's policy states. The agent never rents that room. */

import { anyOf } from '../../src/model/advice/fatal-losses.ts';
import { indexSnapshot } from '../../src/model/check/indexed-snapshot.ts';
import { reservedOutages } from '../../src/model/check/outages.ts';
import { withoutPlaceholders } from '../../src/model/options/placeholders.ts';
import type { PlanRequest } from '../../src/model/read-request.ts';
import { resolveReserve, statedLevels } from '../../src/model/snapshot/reserve.ts';
import { someOf } from '../../src/model/values/prose.ts';
import type { Reason } from './reasons.ts';

export interface OutageRoom {
  /** For each level of the reserve: the number of places whose loss leaves pods Pending. */
  readonly placesWithoutRoom: Readonly<Record<string, number>>;
  /** Set if there is such a place. It describes the smallest level. */
  readonly missing?: Reason;
}

export function outageRoomOf({ snapshot, options }: PlanRequest): OutageRoom {
  const levels = statedLevels(options.reserve);
  if (levels.length === 0) return { placesWithoutRoom: {} };
  const indexed = indexSnapshot(withoutPlaceholders(snapshot, options.ignorePriorityBelow));
  const short = Map.groupBy(
    reservedOutages(indexed, { reserve: resolveReserve(options.reserve) }).filter(({ isShort }) => isShort),
    ({ level }) => level,
  );
  const placesWithoutRoom = Object.fromEntries(levels.map((level) => [level, short.get(level)?.length ?? 0]));
  const [smallest] = short;
  if (!smallest) return { placesWithoutRoom };
  const [level, outages] = smallest;
  const places = outages.map(({ place }) => place);
  const keys = outages.flatMap(({ allowance }) =>
    [...allowance.keys()].map((workload) => indexed.workloads[workload].key),
  );
  const detail = `losing ${anyOf(level, places)} would leave pods of ${someOf([...new Set(keys)].sort())} Pending`;
  return { placesWithoutRoom, missing: { code: 'RoomMissing', detail } };
}

/** Missing room keeps nodes, so it is the better answer where the agent would only say that nothing can go. */
export function withMissingRoom(reason: Reason, { missing }: OutageRoom): Reason {
  return missing && (reason.code === 'NothingToSave' || reason.code === 'Reserve') ? missing : reason;
}
