/** The public format of a report's steps. */

import { z } from 'zod';
import { SpreadLevel } from '../../../model/options/spread-level.ts';
import { FURTHER_STEP_IDS } from '../../../model/options/steps.ts';
import { NewPlan } from '../../../model/plan.ts';
import { ReserveParts } from '../../../model/snapshot/reserve.ts';
import { Restarts } from '../../../model/snapshot/restarts.ts';
import { Amount } from '../../../model/values/amounts.ts';
import { RequestChange } from '../../right-sizing/request-change.ts';

const NodeGroupChange = z
  .strictObject({
    action: z
      .enum(['create', 'resize'])
      .describe(
        '`create`: a new group with the labels and taints of `group`, since a group has one instance type.',
      ),
    group: z.string().optional().describe('The existing node group.'),
    instanceType: z.string().optional().describe('The instance type, if it is known.'),
    zone: z.string().optional().describe('The zone, if it is known.'),
    capacityType: z.string().describe('`on-demand` or `spot`.'),
    before: z.int().describe('Before the plan.'),
    after: z.int().describe('After the plan.'),
    labels: z
      .record(z.string(), z.string())
      .optional()
      .describe('For `create`: the labels that pods select, without those of the platform.'),
    taints: z.array(z.string()).optional().describe('For `create`: its taints, as `key=value:effect`.'),
    minimum: z.int().optional().describe("The group's minimum size must first be lowered to this."),
  })
  .meta({
    id: 'NodeGroupChange',
    description: 'The number of nodes of one type in one zone of a node group.',
  });
export type GroupChange = z.infer<typeof NodeGroupChange>;

export const groupChanges = z
  .array(NodeGroupChange)
  .optional()
  .describe(
    'For a plan that adds nodes without Karpenter: the node groups to create or resize, growing ones first.',
  );

export const STEP_IDS = ['consolidate', ...FURTHER_STEP_IDS] as const;
export type StepId = (typeof STEP_IDS)[number];

const StepRequest = z
  .strictObject({
    catalog: z.boolean().optional().describe('Allow new nodes of other instance types.'),
    typesPerGroup: z.int().optional().describe('Maximum number of new instance types per node group.'),
    restarts: Restarts.optional(),
    allowRecreate: z.boolean().optional().describe('Allow restarts, even with downtime.'),
    unpin: z.array(z.string()).optional().describe('The pin reasons to override.'),
    rightSize: z.boolean().optional().describe('Plan with lower requests.'),
    spot: z.boolean().optional().describe('Allow spot nodes.'),
    arm: z.boolean().optional().describe('Allow new Arm nodes.'),
    crossRegions: z
      .boolean()
      .optional()
      .describe('Let pods move to a region where their workload does not run.'),
    spreadLevel: SpreadLevel.optional(),
    guessTraffic: z.boolean().optional().describe('False guesses no traffic price.'),
    localRouting: z.boolean().optional().describe('Plan with local routing in the Services.'),
    reserve: ReserveParts.optional(),
  })
  .meta({
    id: 'StepOptions',
    description:
      'Send these to `POST /v1/reports` as `options` or as query parameters, to make this step the plan of the report.',
  });
export type StepOptions = z.infer<typeof StepRequest>;

const Effects = z
  .strictObject({
    moves: z.int().optional().describe('The number of moves. Reports that 0.19 stored lack it.'),
    newNodes: z.int().describe('The number of nodes that the plan adds.'),
    restarts: z.int().describe('Pods that stop before their replacement starts.'),
    wiped: z.array(z.string()).describe('Workloads whose moved pods lose any data in emptyDir volumes.'),
    usesSpot: z.boolean().describe('Whether pods move to spot nodes.'),
    usesArm: z.boolean().describe('Whether it adds Arm nodes to groups that have none.'),
  })
  .meta({ id: 'StepEffects', description: 'What the plan of a step does.' });
export type Effects = z.infer<typeof Effects>;

const Need = z
  .strictObject({
    code: z.string().describe('Such as `catalog` or `usage`.'),
    subject: z.string().optional().describe('What is missing, or why.'),
  })
  .meta({ id: 'StepNeed' });
export type Need = z.infer<typeof Need>;

export const Step = z
  .strictObject({
    id: z.enum(STEP_IDS).describe('What the step allows. The option `steps` takes these values.'),
    title: z.string().describe('Its name for people.'),
    status: z
      .enum(['saves', 'no-saving', 'unsettled', 'included', 'needs-data'])
      .describe(
        "`saves`: cheaper than the step before. `unsettled`: the search found nothing, but its bound leaves room for a saving. `included`: the report's own plan already allows it. `needs-data`: see `requires`.",
      ),
    standsAlone: z
      .boolean()
      .optional()
      .describe(
        "True if it lifts one safeguard from the report's own plan. It includes no other step, and no step includes it.",
      ),
    isRequested: z.boolean().optional().describe('True if the option `steps` names it.'),
    monthlyCost: Amount.optional().describe('The bill with this step and all steps before it.'),
    monthlySaving: Amount.optional().describe("Today's bill less `monthlyCost`."),
    isLowerBound: z
      .boolean()
      .optional()
      .describe(
        'True if a short search gave the saving. The flags may then save clearly more, with other new nodes.',
      ),
    isEstimated: z.boolean().optional().describe('True if the saving rests on estimated prices.'),
    gap: Amount.optional().describe('How far the step can be from its optimum, as a fraction.'),
    gapWithinMargin: Amount.optional().describe(
      'With room for an outage: the same among the plans that keep the margin for it, if that is less. Screens show this one.',
    ),
    risk: z.string().describe('What the step risks, in one sentence.'),
    needs: z.array(Need).optional().describe('What `requires` says, as codes.'),
    requires: z
      .string()
      .optional()
      .describe('What to supply, or to change before `restow apply` can run it.'),
    flags: z.array(z.string()).describe('Arguments to add to `restow plan`.'),
    options: StepRequest,
    effects: Effects.optional(),
    reserveCost: Amount.optional().describe(
      'For the step that `next` recommends: what its reserve costs a month.',
    ),
    groupChanges,
    changes: z
      .array(RequestChange)
      .optional()
      .describe('For `right-size`: the requests to lower, largest saving first.'),
    condition: z
      .string()
      .optional()
      .describe('For `local-routing`: what the saving needs, and a dump does not show.'),
    notes: z.array(z.string()).optional().describe('For `right-size`: why other requests stay.'),
    plan: NewPlan.optional().describe(
      'The checked plan of a further step that saves, if the option `steps` names that step.',
    ),
  })
  .meta({
    id: 'Step',
    description: 'One way to save. Its flags give at least its saving, less 1 %.',
  });
export type Step = z.infer<typeof Step>;
