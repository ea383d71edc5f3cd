/** The value of a plan's objective, and its proved bounds. */
import { z } from 'zod';
import { BeforeAndAfter } from '../snapshot/bill.ts';
import { Amount } from '../values/amounts.ts';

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
    name: z.enum(LEVEL_NAMES).describe('What the level minimizes.'),
    value: Amount.describe('The value of this plan.'),
    bound: Amount.describe('Lower bound for all plans within the echoed options.'),
    gap: Amount.describe('(value − bound) / value, rounded up to 6 decimals; 0 when equal.'),
    withinMargin: z
      .strictObject({
        bound: Amount.describe('Lower bound for the plans that keep the margin.'),
        gap: Amount.describe('The gap to that bound.'),
      })
      .meta({
        id: 'MarginBound',
        description:
          'With room for an outage, in the level that has the price: the bound and the gap among the plans whose nodes also keep the margin for the scheduler.',
      })
      .optional(),
  })
  .meta({ id: 'Level' });
export type Level = z.infer<typeof Level>;

/** The levels with the bound and the gap that a search could close. */
export function levelsWithinMargin<T extends Partial<Pick<Level, 'withinMargin'>>>(
  levels: readonly T[],
): T[] {
  return levels.map((level) => ({ ...level, ...level.withinMargin }));
}

/** The first level without a proof, as screens show it. `isWithinMargin` is set if the margin has narrowed its gap, perhaps to 0. */
export function openLevel(levels: readonly Level[]): (Level & { isWithinMargin: boolean }) | undefined {
  const open = levels.find(({ gap }) => Number(gap) > 0);
  if (!open) return undefined;
  const [shown] = levelsWithinMargin([open]);
  return { ...shown, isWithinMargin: shown.gap !== open.gap };
}

/** The first level that counts money. Only `unmet` comes before it. */
export function priceLevel<T extends { readonly name?: string }>(levels: readonly T[]): T | undefined {
  return levels.find(({ name }) => name !== 'unmet');
}

export const CountChange = z
  .strictObject({ before: z.int().describe('Before the plan.'), after: z.int().describe('After the plan.') })
  .meta({ id: 'CountChange' });

export const FaultCounts = z
  .strictObject({
    missedLimits: CountChange.describe('Calls and paths that exceed their latency limit.'),
    skewed: CountChange.describe(
      'Replicas that must move until every spread constraint is within `maxSkew`.',
    ),
    sharingZone: CountChange.describe(
      'Replicas that must move until each workload is spread evenly over zones.',
    ),
    sharingNode: CountChange.describe(
      'Replicas that must move until each workload is spread evenly over nodes.',
    ),
  })
  .meta({
    id: 'FaultCounts',
    description:
      'With `rebalance`: the missed latency limits, and the replicas that would have to move to meet the spread constraints, to even out zones, and to even out nodes.',
  });
export type FaultCounts = z.infer<typeof FaultCounts>;

/** The level of each fault in the objective of `rebalance`. */
export const FAULT = { missedLimits: 0, skewed: 1, sharingZone: 2, sharingNode: 3 } as const;
export const FAULTS = Object.keys(FAULT) as (keyof FaultCounts)[];

export const Score = z
  .strictObject({
    moves: z.int().describe('The number of moves.'),
    slots: z.int().describe('The number of slots.'),
    price: Amount.describe('Price of the nodes in use, as in `cost.after`.'),
    disruption: Amount.optional().describe('α · (moves + slots), for the weighted objective.'),
    preferences: z
      .strictObject({
        before: Amount.describe('Per hour, before the plan.'),
        after: Amount.describe('Per hour, after the plan.'),
      })
      .meta({
        id: 'PreferenceCosts',
        description:
          'With `preferencePrice`: the hourly cost of missed preferences, before and after. Not part of the bill.',
      })
      .optional(),
    communication: z
      .strictObject({
        before: Amount.describe('Per hour, before the plan.'),
        after: Amount.describe('Per hour, after the plan.'),
      })
      .meta({
        id: 'CommunicationCosts',
        description:
          'With `communicationPrice`: the hourly weight of delay, before and after. Not part of the bill.',
      })
      .optional(),
    traffic: BeforeAndAfter.optional().describe(
      'The traffic charges of `bill` as the levels count them: rounded down for each pair of replicas.',
    ),
    faults: FaultCounts.optional(),
    levels: z
      .array(Level)
      .describe(
        'One level for `weighted`. For `lexicographic`: price (the bill), preferences and communication if priced, moves, slots. `drain` and `repair` add `unmet` first; later bounds then hold for plans that leave no more unmet, and for `repair` meet the same latency limits. `makeRoom` has `unmet` (pods without a place), the cost of any new nodes and moves, and `moves`. `rebalance` has one `unmet` for each of `faults`, in their order, and `moves`. With `keepRoom`, the price includes `room.nodes`, and the bounds hold for plans that start the same pods.',
      ),
  })
  .meta({ id: 'Score', description: 'The value of the objective, with its proved bound and gap.' });
