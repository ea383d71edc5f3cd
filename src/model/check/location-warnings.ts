/** The rules on spread read only zone labels. These warnings also read stated locations. */
import type { Warning } from '../plan.ts';
import { ZONE } from '../scheduling/pod-selection.ts';
import { firstAndMore, planWarning, workloadsWarning } from '../warnings/plan-causes.ts';
import type { CheckContext } from './context.ts';
import type { Placed } from './facts.ts';
import { gatherings } from './keep-majority.ts';
import { placedInTheEnd } from './outcome.ts';

export function locationWarnings(context: CheckContext): Warning[] {
  return [...gathered(context), ...idleOptions(context)];
}

function gathered(context: CheckContext): Warning[] {
  const { deployment: indexed, replay, options } = context;
  const { nodes, workloads, network, replicated = [] } = indexed;
  if (replay.length === 0) return [];
  // A node that is its own location tells nothing about what fails with it.
  const locations = nodes.map(({ name, labels }, node) => {
    const location = network.names?.[network.of[node]];
    return location === name ? labels.get(ZONE) : location;
  });
  const sizeOf = (placed: Placed): number => placed.reduce((sum, { count }) => sum + count, 0);
  const fullest = (placed: Placed): number =>
    Math.max(
      0,
      ...Array.from(
        Map.groupBy(placed, ({ node }) => locations[node]),
        ([location, some]) => (location === undefined ? 0 : sizeOf(some)),
      ),
    );
  const end = placedInTheEnd(indexed, replay);
  const shrunk = workloads.flatMap(({ key, counts }, w) => {
    const size = sizeOf(counts);
    return end[w] !== counts && size > 1 && fullest(end[w]) === size && fullest(counts) < size ? key : [];
  });
  const remedy = options.keepSpread ? ` To prevent that, give the nodes the label ${ZONE}.` : '';
  const warned = new Set(gatherings(context).map(({ group }) => group));
  const majorities = replicated.flatMap(({ name, members }) => {
    const [before, after] = [
      [...members].flatMap((w) => workloads[w].counts),
      [...members].flatMap((w) => end[w]),
    ];
    const [most, size] = [fullest(after), sizeOf(after)];
    if (warned.has(name) || 2 * most < size || most <= Math.max(1, fullest(before))) return [];
    const message = `One location gets ${most} of the ${size} members of ${name}, so its loss would leave no majority.${remedy}`;
    return planWarning('majority-in-one-location', name, message);
  });
  const message = `All replicas of ${firstAndMore(shrunk)} end in one location.${remedy}`;
  return [...majorities, ...(shrunk.length > 0 ? [workloadsWarning('one-location', shrunk, message)] : [])];
}

/** Safeguards that were asked for, but that lack the facts to act on. */
function idleOptions({ deployment: { nodes, allCalls = [] }, options }: CheckContext): Warning[] {
  const { keepZoneBalance, keepSpread, keepLatency } = options;
  const reasons = {
    keepZoneBalance:
      keepZoneBalance &&
      (keepSpread
        ? !nodes.some(({ labels }) => labels.has(ZONE)) && `no node has the label ${ZONE}`
        : 'keepSpread is off'),
    keepLatency: keepLatency && allCalls.length === 0 && 'no calls between running workloads are known',
  };
  return Object.entries(reasons).flatMap(([option, reason]) =>
    reason ? planWarning('idle-option', option, `${option} has no effect, because ${reason}.`) : [],
  );
}
