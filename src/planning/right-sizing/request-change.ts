import { z } from 'zod';
import { RESIZE_SOURCES } from '../../model/snapshot/resizes.ts';
import { Amount } from '../../model/values/amounts.ts';

const resource = z.enum(['cpu', 'memory']);

export const RequestChange = z
  .strictObject({
    kind: z.string().describe('The kind of the object to patch.'),
    namespace: z.string().describe('The namespace of that object.'),
    name: z.string().describe('The name of that object.'),
    monthlySaving: Amount.optional().describe(
      'Its share, by the capacity that it frees, of what the step adds. The saving needs all listed changes.',
    ),
    requests: z
      .array(
        z
          .strictObject({
            container: z.string().describe('The name of the container.'),
            resource: resource.describe('The resource whose request falls.'),
            from: z.string().describe('The current request.'),
            to: z.string().describe('The lower request.'),
            source: z.enum(RESIZE_SOURCES).describe('Where the recommendation came from.'),
          })
          .meta({ id: 'ReportRequestChange' }),
      )
      .describe('One entry for each container and resource.'),
    targets: z
      .array(
        z
          .strictObject({
            autoscaler: z.string().describe('The name of the HPA.'),
            resource: resource.describe('The resource whose utilization the HPA watches.'),
            from: z.int().describe('The current target, in percent.'),
            to: z.int().describe('The new target, in percent.'),
          })
          .meta({ id: 'ReportTargetChange' }),
      )
      .describe('Utilization targets, in percent, at which HPAs scale at the same load as before.'),
    patch: z
      .string()
      .describe('Strategic merge patches as YAML documents, for Kustomize or `kubectl patch`.'),
  })
  .meta({ id: 'WorkloadChange', description: 'Lower requests for one Deployment or StatefulSet.' });

export type RequestChange = z.infer<typeof RequestChange>;
