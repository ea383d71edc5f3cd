import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { Quantity } from '../values/amounts.ts';
import { ResourceName } from '../values/names.ts';

/** Rule peak-usage. */
export const ObservedPeak = z.record(ResourceName, Quantity).meta({
  id: 'ObservedPeak',
  maxProperties: LIMITS.resources,
  description:
    'Observed peak usage of one replica. Where a replica arrives, the sum of max(request, peak) over all copies must fit the node.',
});
export type ObservedPeak = z.infer<typeof ObservedPeak>;
