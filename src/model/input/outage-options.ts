import { inForce } from '../options/in-force.ts';
import { evacuatedNodes } from '../options/node-choice.ts';
import type { Options } from '../options.ts';
import { outagePlaces } from '../places/outage-places.ts';
import { firstAndMore } from '../plan/plan-causes.ts';
import { isStandIn } from '../snapshot/externals.ts';
import { occupiedNodes } from '../snapshot/placement.ts';
import { outageLevels } from '../snapshot/reserve.ts';
import type { Snapshot } from '../snapshot.ts';
import { ErrorList } from '../values/error-list.ts';

/** The places that a message names. */
const NAMED = 10;

/** Refuses a reserve for an outage that no plan could survive, or whose nodes are unknown. @param snapshot valid */
export function impossibleOutages(snapshot: Snapshot, options: Options): ErrorList {
  const errors = new ErrorList(['options']);
  for (const level of outageLevels(options.reserve)) {
    const nodes = inForce(snapshot, options).nodes.filter((node) => !isStandIn(node));
    const places = outagePlaces({ ...snapshot, nodes }, level);
    const occupied = occupiedNodes(snapshot);
    const leaving = new Set([...(options.drain?.nodes ?? []), ...evacuatedNodes(snapshot, options.evacuate)]);
    const all = nodes.map((node, n) => ({ ...node, place: places[n] }));
    const paid = all.filter(({ name, billedWhenEmpty }) => billedWhenEmpty !== false || occupied.has(name));
    const found = placesIn(paid);
    const unknown = paid.filter(
      ({ name, place, removableReason }) =>
        place === undefined && removableReason !== 'virtual' && !leaving.has(name),
    );
    const left = placesIn(
      (leaving.size > 0 || options.repair ? all : paid).filter(({ name }) => !leaving.has(name)),
    );
    const refuse = (why: string): void =>
      errors.add(
        ['reserve', `${level}Loss`],
        'contradiction',
        () =>
          `${level}-loss needs ${why}. Found: ${found.slice(0, NAMED).join(', ') || 'none'}${found.length > NAMED ? ', …' : ''}`,
      );
    if (unknown.length > 0)
      refuse(
        `the ${level} of every node, and none is known for ${firstAndMore(unknown.map(({ name }) => name))}`,
      );
    else if ((options.repair ? placesIn(all) : found).length < 2) refuse(`nodes in at least two ${level}s`);
    else if (left.length < 2)
      refuse(`nodes in at least two ${level}s, and the drain leaves ${left[0] ? `only ${left[0]}` : 'none'}`);
  }
  return errors;
}

function placesIn(nodes: readonly { place: string | undefined }[]): string[] {
  return [...new Set(nodes.flatMap(({ place }) => place ?? []))].sort();
}
