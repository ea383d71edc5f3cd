import type { LiftRule } from '../lift-rule.ts';

/** Lifting lets replicas behind local routing take any share of the load. */
export const replicaLoad: LiftRule = {
  rule: 'replica-load',
  subjects: ({ options }) => (options.keepLoad ? ['keepLoad'] : []),
  lift: ({ snapshot, options }, subjects) => ({
    snapshot,
    options: subjects.has('keepLoad') ? { ...options, keepLoad: false } : options,
  }),
  words: () => 'replicas behind local routing must stay evenly loaded and reachable (keepLoad)',
};
