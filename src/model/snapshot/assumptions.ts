import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { WARNING_FACTS } from './causes.ts';

/** Reasons for pinning a pod that are policy, so a user may override them. */
export const POLICY_PINS = [
  'controls-pods',
  'do-not-disrupt',
  'empty-dir',
  'job',
  'kubelet-refusal',
  'local-volume',
  'node-kept',
  'not-ready',
  'not-safe-to-evict',
  'only-copy',
  'opted-out',
  'other-scheduler',
  'owner-operated',
  'owner-unknown',
  'pod-security',
  'primary',
  'queued',
  'volume-other',
] as const;
export type PolicyPin = (typeof POLICY_PINS)[number];

export const Unpin = z.array(z.enum(POLICY_PINS)).meta({ maxItems: 100 });

/** All pins that a user may override. A plan states `resized` as the fact `ignoresResizes`. */
export const LIFTABLE_PINS = [...POLICY_PINS, 'resized'] as const;
export type LiftablePin = (typeof LIFTABLE_PINS)[number];

/**
 * The values of the setting `unpin`. `node-broken` lets pods move to nodes that look broken, and `tainted-pool` lets
 * such a pool lose its last node. A plan states both among its facts.
 */
export const UNPIN_VALUES = [...LIFTABLE_PINS, 'node-broken', 'tainted-pool'] as const;
export type UnpinValue = (typeof UNPIN_VALUES)[number];

export function policyPinsIn(unpin: readonly UnpinValue[] = []): PolicyPin[] {
  return unpin.filter((value) => value !== 'node-broken' && value !== 'resized' && value !== 'tainted-pool');
}

export const Assumptions = z
  .strictObject({
    estimatedPrices: z
      .boolean()
      .optional()
      .describe('Whether all prices, and therefore all costs and savings, are estimated from node sizes.'),
    sustainedUse: z
      .boolean()
      .optional()
      .describe("Whether Google's sustained-use discount for a full month is deducted from list prices."),
    unpin: Unpin.optional().describe('Pin reasons that were overridden.'),
  })
  .meta({
    id: 'Assumptions',
    description:
      'How a cluster was converted to the snapshot. Plans repeat it, so that `apply` reads the cluster the same way.',
  });
export type Assumptions = z.infer<typeof Assumptions>;

/** The field in normal form, absent when it says nothing. */
export function assumptionsField({ estimatedPrices, sustainedUse, unpin = [] }: Assumptions = {}): {
  assumptions?: Assumptions;
} {
  const assumptions = {
    ...(estimatedPrices && { estimatedPrices }),
    ...(sustainedUse && { sustainedUse }),
    ...(unpin.length > 0 && { unpin: POLICY_PINS.filter((code) => unpin.includes(code)) }),
  };
  return Object.keys(assumptions).length > 0 ? { assumptions } : {};
}

export const ConversionWarnings = z
  .array(
    z
      .strictObject({
        code: z.string().max(100).describe('The kind of warning.'),
        subject: z.string().max(2_000).describe('The node, workload, object or option that it concerns.'),
        ...WARNING_FACTS,
        message: z.string().max(10_000).describe('A text for people. Its wording may change.'),
      })
      .meta({ id: 'ConversionWarning' }),
  )
  .meta({ maxItems: LIMITS.warnings })
  .describe('Warnings from converting a cluster. Plans repeat them with the code `conversion`.');
