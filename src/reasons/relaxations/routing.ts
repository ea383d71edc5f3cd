import { type LiftRule, liftByOption } from '../lift-rule.ts';

/** Lifting lets replicas behind local routing take any share of the load. */
export const replicaLoad: LiftRule = {
  rule: 'replica-load',
  ...liftByOption('keepLoad'),
  words: () => 'replicas behind local routing must stay evenly loaded and reachable (keepLoad)',
};
