import { z } from 'zod';

export const PriceSource = z
  .enum(['annotation', 'override', 'opencost', 'built-in', 'flat-rate'])
  .describe(
    'Where `pricePerHour` comes from. Absent for a price that you stated, except that `override` marks one that replaces an annotation. `built-in` and `flat-rate` are estimates, which any other source replaces.',
  );
export type PriceSource = z.infer<typeof PriceSource>;

export function isEstimate({ priceSource }: { priceSource?: PriceSource | undefined }): boolean {
  return priceSource === 'built-in' || priceSource === 'flat-rate';
}
