/** The tree of places, as a plan shows it. */

import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { withOpenable } from '../options/openable.ts';
import type { ResolvedOptions } from '../options.ts';
import { placesOf } from '../places/tree.ts';
import { byName } from '../snapshot/placement.ts';
import type { Snapshot } from '../snapshot.ts';

const PlanPlace = z
  .strictObject({
    cloud: z
      .string()
      .optional()
      .describe('Absent if nothing tells it. `other` is a small provider without a name.'),
    region: z.string().optional().describe('Absent if nothing proves it.'),
    zone: z.string().optional().describe("The nodes' zone label, or else their location."),
    nodes: z.array(z.string()).meta({ maxItems: LIMITS.nodes }).describe('The names of the nodes, sorted.'),
  })
  .meta({ id: 'PlanPlace' });

export const PlanPlaces = z
  .array(PlanPlace)
  .meta({ maxItems: LIMITS.nodes })
  .describe(
    'The cloud, region and zone in which Restow takes each node to be. Present if there are several places.',
  );

/** The field lists the snapshot's nodes, and those that the plan opens. */
export function placesField(
  snapshot: Snapshot,
  { openable }: ResolvedOptions,
  opened: readonly { node: string }[] = [],
): { places?: z.infer<typeof PlanPlaces> } {
  const added = opened.map(({ node }) => node);
  const places = placesOf(withOpenable(snapshot, added.length > 0 ? openable : undefined, added));
  const rows = [...snapshot.nodes.map(({ name }) => name), ...added].map((node) => ({
    node,
    ...places.get(node),
  }));
  const byPlace = Map.groupBy(rows, ({ cloud = '', region = '', zone = '' }) => `${cloud} ${region} ${zone}`);
  if (byPlace.size < 2) return {};
  const listed = [...byPlace]
    .sort(([a], [b]) => byName(a, b))
    .map(([, members]) => {
      const [{ cloud, region, zone }] = members;
      const nodes = members.map(({ node }) => node).sort(byName);
      return { ...(cloud && { cloud }), ...(region && { region }), ...(zone && { zone }), nodes };
    });
  return { places: listed };
}
