import { z } from 'zod';
import { LIMITS } from './limits.ts';
import { Communication } from './network/communication.ts';
import { ResolvedOptionsEcho } from './options/resolved.ts';
import { MOVE_MODES } from './snapshot.ts';
import { Amount } from './values/amounts.ts';
import { NodeName } from './values/names.ts';
import { RULES, Violation } from './violation.ts';
import { Assumptions } from './warnings/assumptions.ts';

/**
 * The public output format. A plan is data: it can be checked, previewed, applied to a snapshot
 * (`apply-plan.ts`) and inverted. Money is a decimal string, quantities are strings.
 */

export const Move = z
  .strictObject({
    workload: z.string().max(600).describe('namespace/name'),
    replica: z
      .string()
      .max(600)
      .describe(
        'The replica name. If the snapshot has no names, it is `<workload>-<i>`, numbered in order of node name.',
      ),
    from: NodeName,
    to: NodeName,
    mode: z.enum(MOVE_MODES),
  })
  .meta({ id: 'Move' });
export type Move = z.infer<typeof Move>;

export const PeakUse = z
  .strictObject({ resource: z.string(), node: z.string(), used: z.string(), allocatable: z.string() })
  .meta({
    id: 'PeakUse',
    description:
      'The node with the highest utilization of a resource during a slot, counting old replicas and their replacements. Ties go to the first name.',
  });
export type PeakUse = z.infer<typeof PeakUse>;

export const Slot = z
  .strictObject({
    moves: z
      .array(Move)
      .meta({ maxItems: LIMITS.moves })
      .describe('Moves that run together. The next slot starts when all are done.'),
    emptied: z.array(z.string()).describe('Nodes that are empty from this slot on, sorted by name.'),
    cost: Amount.describe(
      'Price per hour of the nodes in use after the slot: what you pay if you stop here.',
    ),
    peakCost: Amount.describe(
      'Price per hour of all nodes that host an old or replacement replica during the slot.',
    ),
    downtime: z.int().describe('Number of `recreate` moves in the slot.'),
    peakUse: z
      .array(PeakUse)
      .describe(
        'One entry per resource that replicas request and at least one node limits, sorted by resource.',
      ),
  })
  .meta({ id: 'Slot' });
export type Slot = z.infer<typeof Slot>;

export const WARNING_CODES = [
  'all-pinned',
  'assumed-latency',
  'best-effort',
  'conversion',
  'estimated-prices',
  'no-bandwidth',
  'no-latency',
  'no-price',
  'no-stress',
  'placeholder',
  'tiny-request',
  'unused-bandwidth',
  'unused-latency',
  'unused-path',
  'unused-resource',
  'minimum-saving',
  'rejected-by-check',
  'engine-failed',
] as const;
export const Warning = z
  .strictObject({ code: z.enum(WARNING_CODES), subject: z.string(), message: z.string() })
  .meta({ id: 'Warning' });
export type Warning = z.infer<typeof Warning>;

export const LEVEL_NAMES = [
  'unmet',
  'weighted',
  'price',
  'preferences',
  'communication',
  'moves',
  'slots',
] as const;
export const Level = z
  .strictObject({
    name: z.enum(LEVEL_NAMES),
    value: Amount,
    bound: Amount.describe('Lower bound for all plans within the echoed options.'),
    gap: Amount.describe('(value − bound) / value, rounded up to 6 decimals; 0 when equal.'),
  })
  .meta({ id: 'Level' });
export type Level = z.infer<typeof Level>;

/** What we have. */
export const STATUSES = ['optimal', 'feasible', 'infeasible', 'unknown'] as const;
/** Why the search stopped. `strategy-end`: the strategy had nothing more to try, and proves nothing. */
export const STOPPED_BY = ['proof', 'strategy-end', 'work-limit', 'stopped'] as const;

export const CurvePoint = z
  .strictObject({
    adds: z
      .array(z.int().min(0))
      .meta({ maxItems: LIMITS.moves })
      .describe(
        'Moves that this point adds to the previous points, as zero-based indexes into the moves of all slots in order.',
      ),
    moves: z.int(),
    slots: z.int().describe('Number of slots, excluding empty ones.'),
    cost: Amount.describe('Price per hour of the nodes in use after these moves.'),
  })
  .meta({
    id: 'CurvePoint',
    description:
      'A partial plan that is valid on its own: the moves of this point and all previous points, each in its original slot.',
  });
export type CurvePoint = z.infer<typeof CurvePoint>;

export const NodePrice = z
  .strictObject({ node: z.string(), pricePerHour: Amount.optional() })
  .meta({ id: 'NodePrice' });

export const WorkloadPlacement = z
  .strictObject({ workload: z.string(), nodes: z.record(z.string(), z.int()) })
  .meta({ id: 'WorkloadPlacement' });

export const Unreached = z
  .strictObject({
    workload: z.string(),
    from: z.string(),
    to: z.string(),
    replicas: z.int().describe('Number of replicas that were not moved.'),
    rule: z
      .enum(RULES)
      .optional()
      .describe('The rule that blocks the move. Absent if no single rule does, or if the list is very long.'),
    message: z.string(),
  })
  .meta({ id: 'Unreached' });
export type Unreached = z.infer<typeof Unreached>;

export const PendingPlace = z
  .strictObject({ workload: z.string(), node: z.string() })
  .meta({ id: 'PendingPlace' });

export const ReserveWitness = z
  .strictObject({
    lost: z.string().optional().describe('The lost node. Absent for the scale-up.'),
    pods: z
      .array(PendingPlace)
      .meta({ maxItems: LIMITS.moves })
      .describe('A node for each new pod, in an order in which the scheduler accepts them.'),
  })
  .meta({ id: 'ReserveWitness' });

export const PlanReserve = z
  .strictObject({
    nodes: z
      .array(NodePrice)
      .meta({ maxItems: LIMITS.nodes })
      .describe(
        'Empty nodes that the reserve needs, sorted by name. They are billed before and after the plan, and are in neither `emptied` nor `returnable`.',
      ),
    witnesses: z
      .array(ReserveWitness)
      .meta({ maxItems: LIMITS.nodes + 1 })
      .optional()
      .describe('Proofs for the scenarios in which the checker does not find a placement by itself.'),
  })
  .meta({ id: 'PlanReserve', description: 'Present with the option `reserve`.' });

export const Plan = z
  .strictObject({
    status: z.enum(STATUSES).describe('Whether the plan is proved optimal within the echoed options.'),
    stoppedBy: z.enum(STOPPED_BY).describe('Why the search stopped.'),
    strategy: z.string().describe('The strategy that ran.'),
    options: ResolvedOptionsEcho,
    binding: z.array(z.string()).describe('Options that may prevent a better plan.'),
    slots: z.array(Slot),
    cost: z
      .strictObject({
        currency: z.string(),
        before: Amount.describe(
          'Price per hour of the nodes currently in use. Excludes nodes without a price.',
        ),
        after: Amount,
        saved: Amount,
        savedPercent: Amount.describe('Rounded down to 2 decimals.'),
        peak: Amount.describe('Highest price per hour during the plan.'),
      })
      .meta({ id: 'Cost' }),
    objective: z
      .strictObject({
        moves: z.int(),
        slots: z.int(),
        price: Amount,
        disruption: Amount.optional().describe('α · (moves + slots), for the weighted objective.'),
        preferences: z
          .strictObject({ before: Amount, after: Amount })
          .meta({
            id: 'PreferenceCosts',
            description:
              'With `preferencePrice`: the hourly cost of missed preferences, before and after. Not part of the bill.',
          })
          .optional(),
        communication: z
          .strictObject({ before: Amount, after: Amount })
          .meta({
            id: 'CommunicationCosts',
            description:
              'With `communicationPrice`: the hourly cost of traffic, before and after. Not part of the bill.',
          })
          .optional(),
        levels: z
          .array(Level)
          .describe(
            'One level for `weighted`. For `lexicographic`: price, preferences and communication if priced, moves, slots. `drain` and `repair` add `unmet` first; later bounds then hold for plans that leave no more unmet.',
          ),
      })
      .meta({ id: 'Score' }),
    downtime: z.int().describe('Number of `recreate` moves.'),
    calls: z.strictObject({ limited: z.int(), keptBefore: z.int(), keptAfter: z.int() }).meta({
      id: 'LatencyKept',
      description:
        'Number of calls with a latency limit, and how many meet it everywhere. An unknown latency does not meet the limit.',
    }),
    communication: Communication.optional(),
    placement: z.array(WorkloadPlacement).describe('The final placement of all workloads, sorted by name.'),
    returnable: z
      .array(NodePrice)
      .describe(
        'Billed nodes that are empty throughout the plan and not kept, sorted by name. They can be removed without a move, and are excluded from all costs.',
      ),
    reserve: PlanReserve.optional(),
    opened: z
      .array(NodePrice)
      .optional()
      .describe(
        'With the option `openable`: the new nodes that host replicas after the plan, sorted by name.',
      ),
    inherited: z
      .array(Violation)
      .describe('Violations that exist before the plan. A plan never makes them worse.'),
    unmet: z
      .array(Violation)
      .optional()
      .describe(
        'Nodes of `drain` that are not emptied, and violations that `repair` leaves. The objective level `unmet` bounds their number.',
      ),
    unreached: z
      .array(Unreached)
      .optional()
      .describe(
        'With `target` or a policy: the moves that could not be scheduled, sorted by workload and nodes.',
      ),
    wouldFit: z
      .array(PendingPlace)
      .optional()
      .describe(
        'Workloads with a pending replica that would fit after the plan, each with the first suitable node by name.',
      ),
    warnings: z.array(Warning),
    assumptions: Assumptions.optional(),
    violations: z
      .array(Violation)
      .optional()
      .describe('Rules that a baseline strategy breaks. The status is then `infeasible`.'),
    savingCurve: z
      .array(CurvePoint)
      .meta({ maxItems: LIMITS.curvePoints })
      .optional()
      .describe(
        'With `savingCurve`: increasingly large partial plans, each cheaper than the last. They are not necessarily optimal for their number of moves.',
      ),
    work: z.int().describe('Work units spent.'),
    snapshotDigest: z.string().describe('SHA-256 of the canonical snapshot.'),
    questionDigest: z
      .string()
      .describe('SHA-256 of canonical snapshot, resolved options and solver version.'),
    solverVersion: z.string(),
  })
  .meta({ id: 'Plan' });
export type Plan = z.infer<typeof Plan>;

/** A plan to be checked: slots of moves are enough; every number it claims as well is recomputed and compared. */
const SlotClaim = z
  .strictObject({ ...Slot.partial().shape, moves: z.array(Move).meta({ maxItems: LIMITS.moves }) })
  .meta({ id: 'SlotClaim' });
export const PlanClaim = z
  .strictObject({ ...Plan.partial().shape, slots: z.array(SlotClaim).meta({ maxItems: LIMITS.slots }) })
  .meta({ id: 'PlanClaim' });
export type PlanClaim = z.infer<typeof PlanClaim>;
