import { formatMoney } from '../decimal.ts';
import { totalOf } from '../plan/statement.ts';
import type { CurvePoint, Move, PlanClaim } from '../plan.ts';
import { parseAmount } from '../score.ts';
import { counted } from '../values/counted.ts';
import type { Violation } from '../violation.ts';
import { chargesAfter } from './bill.ts';
import type { CheckContext } from './context.ts';
import { unbilledNodes } from './end-state.ts';
import { walkPrice } from './price.ts';
import { replay } from './replay.ts';
import { spareNodes } from './reserve-scenarios.ts';

/**
 * Rule saving-curve: each point of the curve is a valid plan. It consists of the moves of this and all earlier
 * points, each in its original slot. It must match its stated figures and have a lower bill than the point before.
 * The subject is a JSON pointer to the point; excess 1.
 */
export function savingCurve({ plan, indexed, options, violationsOf }: CheckContext): Violation[] {
  const all = plan.slots.flatMap(({ moves }, slot) => moves.map((move) => ({ move, slot })));
  const taken = new Set<number>();
  const held = new Set(plan.room?.nodes.map(({ node }) => node)).difference(unbilledNodes(indexed, options));
  let bill: bigint | undefined;
  return (plan.savingCurve ?? []).flatMap((point, index): Violation[] => {
    const wrong = point.adds.filter((at) => at >= all.length || taken.size === taken.add(at).size);
    // Each binding of a witness is checked, so those of the whole plan may serve its parts.
    const part = {
      ...partOf(all, taken),
      ...(plan.reserve && { reserve: plan.reserve }),
      ...(plan.facts && { facts: plan.facts }),
    };
    const spare = spareNodes(indexed, options, part).union(held);
    const replayed = replay(indexed, part);
    const { slots, before } = walkPrice(indexed, options, replayed, spare);
    const previous = bill;
    bill = totalOf(chargesAfter(indexed, options, replayed, spare));
    const message =
      wrong.length > 0
        ? `refers to move ${wrong[0]}, which is not in the plan or is already in the curve`
        : (misstated(point, part, { cost: slots.at(-1)?.after ?? before, bill }) ??
          violationsOf(part)[0]?.message ??
          (previous !== undefined && bill >= previous
            ? 'is not cheaper than the previous point'
            : undefined));
    if (message === undefined) return [];
    const subject = `/savingCurve/${index}`;
    return [{ rule: 'saving-curve', slot: 0, subject, excess: '1', message: `${subject}: ${message}` }];
  });
}

/** The plan of these moves alone, without empty slots. */
function partOf(all: readonly { move: Move; slot: number }[], taken: ReadonlySet<number>): PlanClaim {
  const moves = all.filter((_, at) => taken.has(at));
  const slots = Map.groupBy(moves, ({ slot }) => slot);
  return { slots: [...slots.values()].map((each) => ({ moves: each.map(({ move }) => move) })) };
}

function misstated(
  { moves, slots, cost, bill }: CurvePoint,
  part: PlanClaim,
  recomputed: { cost: bigint; bill: bigint },
): string | undefined {
  const count = part.slots.reduce((sum, slot) => sum + slot.moves.length, 0);
  if (moves !== count) return `reports ${counted(moves, 'moves')}, expected ${count}`;
  if (slots !== part.slots.length) return `reports ${counted(slots, 'slots')}, expected ${part.slots.length}`;
  if (parseAmount(cost) !== recomputed.cost)
    return `reports a cost of ${cost}, expected ${formatMoney(recomputed.cost)}`;
  if (bill === undefined || parseAmount(bill) === recomputed.bill) return undefined;
  return `reports a bill of ${bill}, expected ${formatMoney(recomputed.bill)}`;
}
