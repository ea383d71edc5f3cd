import check from '../../../examples/hand/check.json' with { type: 'json' };
import comparison from '../../../examples/hand/comparison.json' with { type: 'json' };
import plan from '../../../examples/hand/plan.json' with { type: 'json' };
import reasons from '../../../examples/hand/reasons.json' with { type: 'json' };
import scores from '../../../examples/hand/scores.json' with { type: 'json' };
import snapshot from '../../../examples/hand/snapshot.json' with { type: 'json' };

/** The example bodies of the OpenAPI document, small enough to check by hand. */
export const example = {
  snapshot,
  plan,
  /** A check needs only the plan's moves. */
  moves: { slots: plan.slots.map(({ moves }) => ({ moves })) },
  check,
  comparison,
  scores,
  explanation: { plan, ...reasons },
};

/** A sample plan ID. */
export const EXAMPLE_ID = 'pln_5b0f2c6e9d3a4187b2c4d6e8f0a1b3c5';

/** A sample solver version. */
export const EXAMPLE_VERSION = plan.solverVersion;
