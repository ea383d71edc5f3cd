import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { LocationName, WorkloadRef } from '../values/names.ts';
import { Labels } from './labels.ts';

const ComplianceRule = z
  .strictObject({
    workloads: z
      .array(WorkloadRef)
      .meta({ maxItems: LIMITS.workloads })
      .optional()
      .describe('The workloads, as namespace/name.'),
    matchLabels: Labels.optional().describe('Labels of the workload.'),
    locations: z
      .array(LocationName)
      .meta({ maxItems: LIMITS.nodes })
      .optional()
      .describe(
        'Allowed locations or regions. Replicas elsewhere may stay. If omitted, the replicas move only in a drain, within their location.',
      ),
  })
  .meta({
    id: 'ComplianceRule',
    description:
      'Applies to workloads that match both the names and the labels. An omitted selector matches all.',
  });

export const Compliance = z.array(ComplianceRule).meta({ maxItems: 100 });

/** Marks the nodes that a rule allows, for the node selectors of its workloads. */
export const COMPLIANCE_LABEL = 'compliance.restow.dev/rule-';
export const isComplianceLabel = (key: string): boolean => key.startsWith(COMPLIANCE_LABEL);
/** Numbers the locations, for the replicas that a drain may move only within their own. */
export const HOME_LABEL = 'compliance.restow.dev/location';

/** Limits where workloads may go. A workload must match all given names and labels. */
export interface ComplianceRule {
  readonly workloads?: readonly string[] | undefined;
  readonly matchLabels?: Readonly<Record<string, string>> | undefined;
  /** The allowed locations or regions. If undefined, only a drain moves the replicas, each within its location. */
  readonly locations?: readonly string[] | undefined;
}
