import type { Move, Plan } from '../../src/model/plan.ts';
import { textTable } from './text-table.ts';

const HOURS = 730;

/** What will be different once a plan is carried out, in whichever slots: who moves from where to where, what gets empty, what that saves. */
export function difference({ slots, cost, warnings, options }: Plan): string {
  const moves = whole(slots.flatMap((slot) => slot.moves));
  if (moves.length === 0) return 'No pods move\n';
  const rows = [...Map.groupBy(moves, ({ workload, from, to }) => `${workload} ${from} ${to}`).values()].map(
    (some) => {
      const [{ workload, from, to }] = some;
      const down = some.filter(({ mode }) => mode === 'recreate').length;
      return [workload, String(some.length), from, to, down > 0 ? String(down) : ''];
    },
  );
  const emptied = [...new Set(slots.flatMap((slot) => slot.emptied))].filter(
    (node) => !options?.keep?.nodes.includes(node),
  );
  const { saved, savedPercent, currency } = cost;
  const month = Math.round(Number(saved) * HOURS);
  return `${[
    ...textTable([['Workload', 'Replicas', 'From', 'To', 'With downtime'], ...rows]),
    '',
    emptied.length === 0 ? 'Empties no nodes' : `Empties: ${emptied.join(', ')}`,
    `Saves ${saved} ${currency} per hour${warnings.some(({ code }) => code === 'no-price') ? '' : ` (${savedPercent} %)`}, about ${month} per month`,
    ...warnings.map(({ message }) => `Warning: ${message}`),
  ].join('\n')}\n`;
}

/** Each replica once, from where it is to where it ends; not at all when it comes back. */
function whole(moves: readonly Move[]): Move[] {
  const byReplica = Map.groupBy(moves, ({ workload, replica }) => `${workload} ${replica}`);
  return [...byReplica.values()]
    .map((own) => ({
      ...own[0],
      to: own[own.length - 1].to,
      mode: own.some(({ mode }) => mode === 'recreate') ? ('recreate' as const) : own[0].mode,
    }))
    .filter(({ from, to }) => from !== to);
}
