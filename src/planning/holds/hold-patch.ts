import { z } from 'zod';

export const HoldPatch = z
  .strictObject({
    workload: z.string().describe('The workload, as namespace/name.'),
    kind: z.string().describe('The kind of the object to patch.'),
    name: z.string().describe('The name of that object.'),
    namespace: z.string().describe('The namespace of that object.'),
    patch: z.string().describe('A strategic merge patch as a YAML document. Apply it after the plan.'),
    release: z.string().describe('The patch that removes the hold again.'),
    isApplied: z.boolean().optional().describe('Set if the template has this hold already.'),
  })
  .meta({ id: 'HoldPatch' });

export type HoldPatch = z.infer<typeof HoldPatch>;
