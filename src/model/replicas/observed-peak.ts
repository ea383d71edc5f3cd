import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { Quantity } from '../values/amounts.ts';
import { ResourceName } from '../values/names.ts';

/** Rule peak-usage. */
export const ObservedPeak = z.record(ResourceName, Quantity).meta({
  id: 'ObservedPeak',
  maxProperties: LIMITS.resources,
  description:
    'Observed peak usage of one replica. On a destination node, the sum of max(request, peak) over all old and replacement replicas must fit.',
});
export type ObservedPeak = z.infer<typeof ObservedPeak>;
