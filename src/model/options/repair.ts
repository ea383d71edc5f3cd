import { z } from 'zod';

export const Repair = z
  .boolean()
  .describe(
    'Fix existing violations regardless of cost: node-affinity, taint-toleration, spot-allowed, volume-node-affinity, and nodes over their capacity or observed peak. Remaining ones are listed in `unmet`. Default false.',
  );
