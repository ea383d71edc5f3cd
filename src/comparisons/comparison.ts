import { z } from 'zod';
import { Communication } from '../model/network/communication.ts';
import { Options } from '../model/options.ts';
import { Plan, PlanClaim } from '../model/plan.ts';
import { Snapshot } from '../model/snapshot.ts';
import { Violation } from '../model/violation.ts';

/** The request and response formats of comparisons. Numeric differences are `second − first`. */

export const PlansToCompare = z
  .strictObject({
    kind: z.literal('plans'),
    snapshot: Snapshot,
    options: Options.optional(),
    first: PlanClaim,
    second: PlanClaim,
  })
  .meta({
    id: 'PlansToCompare',
    description:
      'Two plans for one snapshot; slots and moves suffice. `options` applies to both. Otherwise each plan uses its own options, then those of the first plan, then the defaults.',
  });

export const SnapshotsToCompare = z
  .strictObject({ kind: z.literal('snapshots'), first: Snapshot, second: Snapshot })
  .meta({ id: 'SnapshotsToCompare', description: 'Two snapshots, such as before and after a change.' });

export const ComparisonRequest = z
  .discriminatedUnion('kind', [PlansToCompare, SnapshotsToCompare])
  .meta({ id: 'ComparisonRequest' });

const Difference = z
  .strictObject({
    pricePerHour: Plan.shape.cost.shape.after.optional(),
    bill: Plan.shape.cost.shape.after
      .optional()
      .describe('The whole bill per hour, with commitments and traffic.'),
    counts: z.record(z.string(), z.int()),
  })
  .meta({
    id: 'ComparedNumbers',
    description:
      'Second minus first. `pricePerHour` and `bill` are absent if the currencies differ. `counts` has moves, slots, downtime and nodes in use, or nodes, workloads and replicas.',
  });

const PlanSide = z
  .strictObject({
    cost: Plan.shape.cost,
    bill: Plan.shape.bill,
    moves: z.int(),
    slots: z.int(),
    downtime: z.int(),
    communication: Communication.optional(),
    nodesInUse: z.int().describe('Nodes that host replicas after the plan.'),
    valid: z.boolean().describe('Whether the plan has no violations.'),
    violations: z.int(),
  })
  .meta({ id: 'ComparedPlan', description: 'Recomputed from the moves. Figures in the plan are ignored.' });

const Fate = z
  .enum(['kept', 'emptied', 'opened', 'unused'])
  .describe(
    '`kept`: hosts replicas before and after the plan. `emptied`: only before. `opened`: only after. `unused`: neither.',
  );

const NodeDifference = z
  .strictObject({ node: z.string(), first: Fate, second: Fate })
  .meta({ id: 'ComparedNode' });

const WhereTo = z
  .strictObject({ to: z.string(), slot: z.int(), mode: z.string() })
  .meta({ id: 'ComparedMove', description: 'The destination, slot and mode of a move.' });

const MoveDifference = z
  .strictObject({
    workload: z.string(),
    replica: z.string(),
    first: WhereTo.optional(),
    second: WhereTo.optional(),
  })
  .meta({
    id: 'MoveDifference',
    description: 'A replica that the two plans move differently. A side is omitted if the replica stays.',
  });

const RuleDifferences = z
  .strictObject({
    onlyFirst: z
      .array(Violation)
      .describe('Violations that only the first input has, or has with a different excess.'),
    onlySecond: z.array(Violation),
  })
  .meta({
    id: 'ComparedRules',
    description: 'Violations of the plans, or existing violations in the snapshots.',
  });

export const PlanComparison = z
  .strictObject({
    kind: z.literal('plans'),
    same: z.boolean().describe('Whether both make the same moves in the same slots.'),
    first: PlanSide,
    second: PlanSide,
    difference: Difference,
    nodes: z.array(NodeDifference).describe('Nodes with different outcomes, sorted by name.'),
    moves: z.array(MoveDifference).describe('Sorted by workload and replica.'),
    rules: RuleDifferences,
  })
  .meta({ id: 'PlanComparison' });
export type PlanComparison = z.infer<typeof PlanComparison>;

const SnapshotSide = z
  .strictObject({
    digest: z.string(),
    currency: z.string(),
    pricePerHour: Plan.shape.cost.shape.before,
    bill: Plan.shape.cost.shape.after
      .optional()
      .describe('The whole bill per hour, with commitments and traffic.'),
    nodes: z.int(),
    nodesInUse: z.int(),
    workloads: z.int(),
    replicas: z.int(),
  })
  .meta({ id: 'ComparedSnapshot' });

const FieldDifference = z
  .strictObject({
    pointer: z.string().describe('JSON pointer into the canonical form of the node or workload.'),
    first: z.string().optional().describe('The value as JSON. Omitted if the field is not set.'),
    second: z.string().optional(),
  })
  .meta({ id: 'FieldDifference' });

const Changed = z.strictObject({ name: z.string(), fields: z.array(FieldDifference) }).meta({
  id: 'ChangedThing',
  description: 'A changed node, or workload as namespace/name, and its changes.',
});

const Things = z
  .strictObject({ gone: z.array(z.string()), added: z.array(z.string()), changed: z.array(Changed) })
  .meta({ id: 'ComparedThings', description: 'Sorted by name.' });

export const SnapshotComparison = z
  .strictObject({
    kind: z.literal('snapshots'),
    same: z.boolean().describe('Whether the snapshots are equivalent.'),
    first: SnapshotSide,
    second: SnapshotSide,
    difference: Difference,
    nodes: Things,
    workloads: Things.describe('Placement changes are listed in `replicas`.'),
    replicas: z
      .array(
        z
          .strictObject({
            workload: z.string(),
            first: z.record(z.string(), z.int()),
            second: z.record(z.string(), z.int()),
          })
          .meta({ id: 'ComparedReplicas' }),
      )
      .describe('Workloads whose replica counts differ, with the nodes concerned.'),
    others: z
      .array(FieldDifference)
      .describe('Changes outside nodes and workloads, such as latency and calls.'),
    rules: RuleDifferences,
  })
  .meta({ id: 'SnapshotComparison' });
export type SnapshotComparison = z.infer<typeof SnapshotComparison>;

export const Comparison = z
  .discriminatedUnion('kind', [PlanComparison, SnapshotComparison])
  .meta({ id: 'Comparison' });
