/** A plan's option `keep` also lists nodes that Restow has added. This module tells why it added them. */

import { isFinding } from '../model/findings/lookup.ts';
import { guessedNodes } from '../model/options/guessed-nodes.ts';
import { billedNodes } from '../model/options/node-choice.ts';
import { OUTAGE_GAVE_WAY } from '../model/plan/plan-causes.ts';
import type { Plan } from '../model/plan.ts';
import { entryStandIns } from '../model/scheduling/entry-nodes.ts';
import type { Snapshot } from '../model/snapshot.ts';

/** The reasons by node. A later one is more exact, and replaces an earlier one. */
export function addedToKeep(snapshot: Snapshot, plan: Plan): Map<string, string> {
  const { options, warnings } = plan;
  const all = (names: Iterable<string>, why: string): [string, string][] =>
    Array.from(names, (name) => [name, why]);
  return new Map([
    ...all(
      keptBesideGoal(snapshot, options),
      warnings.some(isFinding(OUTAGE_GAVE_WAY))
        ? 'the room for an outage gave way, so the plan removes no further node'
        : 'the plan removes no node for a saving',
    ),
    ...all(
      entryStandIns(snapshot, options.drain?.nodes, options.keep?.nodes),
      'it takes outside traffic in place of a drained node',
    ),
    ...all(guessedNodes(snapshot, options), 'its price is only a guess'),
  ]);
}

/** A drain or a repair to which a safeguard gives way keeps all other nodes. */
function keptBesideGoal(snapshot: Snapshot, { drain, repair, keep }: Plan['options']): Iterable<string> {
  const others = new Set(billedNodes(snapshot)).difference(new Set(drain?.nodes));
  return (drain || repair) && others.isSubsetOf(new Set(keep?.nodes)) ? others : [];
}
