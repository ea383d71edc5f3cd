import { z } from 'zod';

/** Rule room. */
export const MakeRoom = z
  .boolean()
  .describe(
    'Find the fewest moves after which the pending replicas fit, instead of a lower bill. No node is removed. Higher priorities go first, and a gang fits whole or not at all. With `reserve.rollouts`, surge pods that do not fit today get room too. Default false.',
  );

export const KeepRoom = z
  .boolean()
  .describe(
    'Keep a place for each pending replica that fits after the moves, even on a node that could be removed. Default false; true for a cluster with pending pods.',
  );
