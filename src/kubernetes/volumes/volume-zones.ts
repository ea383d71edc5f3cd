import type { PersistentVolume } from 'kubernetes-types/core/v1';
import type { NodeSelectorRequirement, NodeSelectorTerm } from '../../model/scheduling/node-scheduling.ts';
import { type Known, metaOf } from '../input/kinds.ts';
import { LABELS } from '../pins/annotations.ts';
import { both } from '../scheduling/node-demands.ts';

/**
 * What the labels of a PersistentVolume demand of nodes, where its provisioner says by them in which zones and region it is
 * (kube-scheduler, plugin VolumeZone).
 * @returns undefined when it has none of them
 */
export function termsOfLabels(volume: Known<PersistentVolume>): readonly NodeSelectorTerm[] | undefined {
  const labels = metaOf(volume).at('labels').texts();
  let terms: readonly NodeSelectorTerm[] | undefined;
  for (const [now, before] of [LABELS.zone, LABELS.region])
    for (const key of [now, before]) {
      // In several zones at once it has them all.
      const values = labels.get(key)?.split('__') ?? [];
      if (values.length === 0 || values.includes('')) continue;
      const same = (name: string): NodeSelectorRequirement => ({ key: name, operator: 'In', values });
      const renamed = key === before ? [{ matchExpressions: [without(before), same(now)] }] : [];
      terms = both(terms, [{ matchExpressions: [same(key)] }, ...renamed]);
    }
  // A node that says nothing of where it is takes every volume.
  return terms && [...terms, { matchExpressions: [...LABELS.zone, ...LABELS.region].map(without) }];
}

function without(key: string): NodeSelectorRequirement {
  return { key, operator: 'DoesNotExist' };
}
