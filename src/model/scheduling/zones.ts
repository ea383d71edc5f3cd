import type { Node } from '../snapshot.ts';
import { ZONE } from './pod-selection.ts';

/**
 * What fails together with a node: the value of its zone label, or else its stated location. A node that is its own
 * location has no zone. In a converted cluster, a pod's own constraints read only the label, as kube-scheduler does.
 */
export function statedZone({
  name,
  location,
  labels,
}: Pick<Node, 'name' | 'location' | 'labels'>): string | undefined {
  return labels?.[ZONE] ?? (location === name ? undefined : location);
}
