/** Completes a request as the release of a stored plan did, so that the plan can be checked against that request. */

import { billedNodes } from '../options/node-choice.ts';
import { openedIn } from '../options/openable.ts';
import type { Options } from '../options.ts';
import type { PlanClaim } from '../plan.ts';
import { namesOnlyPlaces, newNodesIn, outageLevels } from '../snapshot/reserve.ts';
import type { Snapshot } from '../snapshot.ts';
import { hasFirstOutages, isUpTo018, isUpTo019 } from '../upgrade/plan.ts';
import { withDefaults } from './defaults.ts';

type Echo = NonNullable<PlanClaim['options']>;

/**
 * Version 0.17 gave up no level of a reserve, and chose other nodes to rent and to keep for its outages. Only these
 * choices are taken from the plan. Everything that the request states still binds.
 */
export function withDefaultsOf(plan: PlanClaim, snapshot: Snapshot, asked: Options): Options {
  const { options: echo } = plan;
  if (!echo) return withDefaults(snapshot, asked);
  const given = isUpTo019(plan) && echo.repair ? withRentAsRepair(asked) : asked;
  // Up to version 0.18, a distant pool stayed on offer beside a nearer one.
  const offers = isUpTo018(plan) && given.openable && { openable: given.openable };
  if (!hasFirstOutages(plan)) {
    const options = withEchoedSpares({ ...withDefaults(snapshot, given), ...offers }, echo);
    // Up to version 0.19, a short room for an outage was a list of nodes in `keep`.
    const listsNodes = isUpTo019(plan) && outageLevels(echo.reserve).length > 0;
    return listsNodes ? withEchoedKeep(snapshot, options, echo) : options;
  }
  return withDefaults(snapshot, given, (_, options) => {
    const reserve = hasYielded(snapshot, given, echo) ? given.reserve : options.reserve;
    if (!reserve || reserve === 'none' || outageLevels(reserve).length === 0) return { options };
    const offered = options.repair ? newNodesIn(echo.reserve).filter(openedIn(options.openable ?? [])) : [];
    const renting = { ...options, reserve: { ...reserve, newNodes: reserve.newNodes ?? offered } };
    return { options: withEchoedKeep(snapshot, renting, echo) };
  });
}

/** Up to version 0.19, growth rented its reserve through `repair`. */
function withRentAsRepair(options: Options): Options {
  const { reserve = 'none' } = options;
  if (reserve === 'none' || !reserve.rent) return options;
  const { rent: _, ...parts } = reserve;
  return { ...options, reserve: parts, repair: true };
}

function withEchoedKeep(snapshot: Snapshot, options: Options, echo: Echo): Options {
  const known = new Set(snapshot.nodes.map(({ name }) => name));
  const kept = new Set(echo.keep?.nodes).intersection(known).union(new Set(options.keep?.nodes));
  return kept.size > 0 ? { ...options, keep: { nodes: [...kept] } } : options;
}

/** Where a forced goal broke an outage, that version relaxed the reserve's default parts and kept every other node. */
function hasYielded(snapshot: Snapshot, given: Options, { reserve, drain, repair, keep }: Echo): boolean {
  const accounted = new Set([...(keep?.nodes ?? []), ...(drain?.nodes ?? [])]);
  return (
    Boolean(drain || repair) &&
    namesOnlyPlaces(given.reserve) &&
    namesOnlyPlaces(reserve) &&
    billedNodes(snapshot).every((name) => accounted.has(name))
  );
}

/** Where a level was relaxed, version 0.18 chose the new nodes again for the other levels. */
function withEchoedSpares(options: Options, echo: Echo): Options {
  const { reserve = 'none', openable = [] } = options;
  const kept = outageLevels(echo.reserve).length;
  if (reserve === 'none' || kept === 0 || kept >= outageLevels(reserve).length) return options;
  return {
    ...options,
    reserve: { ...reserve, newNodes: newNodesIn(echo.reserve).filter(openedIn(openable)) },
  };
}
