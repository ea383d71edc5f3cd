import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { byName } from '../snapshot/placement.ts';
import { refKey } from '../snapshot.ts';
import { NodeName } from '../values/names.ts';
import { isRecord } from '../values/records.ts';
import { type Level, levelsWithinMargin, priceLevel } from './objective.ts';

const MAX_KEY_LENGTH = 600;

const EarlierMove = z
  .strictObject({
    workload: z.string().max(MAX_KEY_LENGTH).describe('namespace/name'),
    from: NodeName.describe('The node that the replica leaves.'),
    to: NodeName.describe('The node that the replica moves to.'),
    slot: z.int().min(1).max(1_000_000).describe('The slot of the move, counted from 1.'),
  })
  .meta({ id: 'EarlierMove' });

const nodes = z.array(NodeName).meta({ maxItems: LIMITS.nodes }).optional();

/** What a search needs of an earlier plan. Its names need not exist any more. */
export const From = z
  .strictObject({
    moves: z.array(EarlierMove).meta({ maxItems: LIMITS.moves }).describe('The moves of all its slots.'),
    emptied: nodes.describe('The nodes that it empties.'),
    spare: nodes.describe('The empty nodes that it keeps for the reserve.'),
    gapPpm: z
      .int()
      .min(0)
      .max(1_000_000)
      .optional()
      .describe('The gap that the last full search reached, in millionths. Default 0.'),
    optionsHash: z
      .int32()
      .optional()
      .describe('Stands for the options under which `gapPpm` was reached. Under others, that counts as 0.'),
    age: z.int().min(0).max(1_000_000).optional().describe('Plans since the last full search. Default 0.'),
  })
  .meta({
    id: 'EarlierPlan',
    description:
      'An earlier plan, whose moves `auto` keeps unless it finds a clearly better plan. A whole `Plan` is accepted too, and is echoed in this form.',
  });
export type From = z.infer<typeof From>;

/** A plan is clearly better if its objective is lower by this many millionths. */
export const CLEAR_GAIN_PPM = 7500;
/** The millionths by which the gap may grow without a search. Further moves and the bound cause part of the growth. */
const GROWTH_PPM = 20_000;
/** Every plan of this age gets a full search. */
const MOST_AGE = 20;
/** A search that was cut short with less work says nothing about the gap that a full one reaches. */
const LEAST_WORK = 2_000_000;

/** Whether a repaired plan with this gap is to be compared with the result of a full search. */
export function needsFullSearch({ gapPpm = 0, age = 0 }: Pick<From, 'gapPpm' | 'age'>, gap: number): boolean {
  return age >= MOST_AGE || gap * 1e6 > gapPpm + GROWTH_PPM;
}

/** The parts of a plan that `startFrom` reads. */
interface Earlier {
  readonly slots: readonly {
    readonly moves: readonly Omit<From['moves'][number], 'slot'>[];
    readonly emptied?: readonly string[] | undefined;
  }[];
  readonly reserve?: { readonly nodes: readonly { readonly node: string }[] } | undefined;
  readonly objective?:
    | { readonly levels: readonly (Pick<Level, 'gap' | 'withinMargin'> & { readonly name?: string })[] }
    | undefined;
  readonly stoppedBy?: string | undefined;
  readonly work?: number | undefined;
  readonly options?: { readonly from?: From | undefined } | undefined;
}

/** The option `from` for the plan that follows this one. */
export function startFrom(plan: Earlier): From {
  const { slots, reserve, objective, options, stoppedBy, work = 0 } = plan;
  const isCutShort = (stoppedBy === 'work-limit' || stoppedBy === 'stopped') && work < LEAST_WORK;
  const level = priceLevel(levelsWithinMargin(objective?.levels ?? []));
  const gap = Math.min(1, Math.max(0, Number(level?.gap) || 0));
  const isRepaired = options?.from && !needsFullSearch(options.from, gap) && !leavesEarlier(plan);
  const last = isRepaired ? options.from : undefined;
  return {
    moves: slots.flatMap(({ moves }, i) =>
      moves.map(({ workload, from, to }) => ({ workload, from, to, slot: i + 1 })),
    ),
    emptied: slots.flatMap(({ emptied = [] }) => emptied),
    spare: reserve?.nodes.map(({ node }) => node) ?? [],
    gapPpm: isCutShort ? 0 : Math.min(Math.round(gap * 1e6), last?.gapPpm ?? Infinity),
    ...(options && { optionsHash: optionsHashOf(options) }),
    age: (last?.age ?? 0) + 1,
  };
}

/** The options that ask no other question. */
const INCIDENTAL: readonly string[] = ['from', 'workLimit', 'savingCurve'];

/** Defaults follow the cluster, so numbers and the lengths of lists count only to a factor of two. */
function optionsHashOf(options: object): number {
  const outline = (value: unknown, depth: number): string => {
    if (isRecord(value) && depth < 3) {
      const given = Object.keys(value).filter((key) => value[key] !== undefined && !INCIDENTAL.includes(key));
      return given
        .sort()
        .map((key) => `${key}(${outline(value[key], depth + 1)})`)
        .join();
    }
    const size = Array.isArray(value) ? value.length : value;
    if (typeof size === 'number') return String(Math.clz32(size));
    // Amounts, such as the price of a move, are texts.
    return typeof size === 'object' ? '' : String(size).replaceAll(/[\d.]/g, '');
  };
  return [...outline(options, 0)].reduce((hash, char) => (Math.imul(hash, 31) + char.charCodeAt(0)) | 0, 0);
}

/** A gap that was reached with another strategy, or under other limits, must not spare these options their search. */
export function withComparableGap<Resolved extends { readonly from?: From }>(options: Resolved): Resolved {
  const { from } = options;
  if (from?.optionsHash === undefined || from.optionsHash === optionsHashOf(options)) return options;
  return { ...options, from: { ...from, gapPpm: 0 } };
}

/** Whether a plan was asked to start from an earlier one, and has fewer than half of its moves. */
export function leavesEarlier({ slots, options }: Earlier): boolean {
  const keyOf = ({ workload, from, to }: Earlier['slots'][number]['moves'][number]) =>
    `${workload} ${from} ${to}`;
  const own = new Set(slots.flatMap(({ moves }) => moves.map(keyOf)));
  const earlier = options?.from?.moves ?? [];
  return 2 * earlier.filter((move) => own.has(keyOf(move))).length < earlier.length;
}

/** Sorted, with defaults. Undefined for a plan without moves, which leaves nothing to keep. */
export function resolveFrom(given: From | undefined): From | undefined {
  if (!given?.moves.length) return undefined;
  const { moves, emptied = [], spare = [], gapPpm = 0, optionsHash, age = 0 } = given;
  return {
    moves: moves
      // The default namespace must not push the echo past its limit. No workload has such a long name.
      .map(({ workload, from, to, slot }) => ({
        workload: refKey(workload).slice(0, MAX_KEY_LENGTH),
        from,
        to,
        slot,
      }))
      .sort(
        (a, b) =>
          a.slot - b.slot || byName(a.workload, b.workload) || byName(a.from, b.from) || byName(a.to, b.to),
      ),
    emptied: [...new Set(emptied)].sort(byName),
    spare: [...new Set(spare)].sort(byName),
    gapPpm,
    ...(optionsHash !== undefined && { optionsHash }),
    age,
  };
}
