import { z } from 'zod';

export const Repair = z
  .boolean()
  .describe(
    'Fix existing violations regardless of cost: node-affinity, taint-toleration, spot-allowed, volume-node-affinity, and nodes over their capacity or observed peak. Remaining ones are listed in `unmet`. `auto` and `ilp` then meet missed latency limits, even in another region; remaining ones are in `network.missed`. The bill comes last. Default false.',
  );

/** Whether a request also meets the latency limits that are missed today. */
export function repairsLimits({
  repair,
  strategy = 'auto',
}: {
  repair?: boolean | undefined;
  strategy?: string | undefined;
}): boolean {
  return repair === true && (strategy === 'auto' || strategy === 'ilp');
}
