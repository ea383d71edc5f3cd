import { money, signedMoney } from '../../src/model/decimal.ts';
import { hasTrait, isFinding } from '../../src/model/findings/lookup.ts';
import { keepsAllNodes } from '../../src/model/options/goals.ts';
import type { Move, Plan } from '../../src/model/plan.ts';
import { savedPercent } from '../../src/model/score.ts';
import { isReplicatedOnly, type RestartOptions } from '../../src/model/snapshot/restarts.ts';
import { counted } from '../../src/model/values/counted.ts';
import { SERVICE_CUT_OFF } from '../../src/model/warnings/cut-off-services.ts';
import { disruption, perMonth } from '../../src/planning/report/wording.ts';
import { ofMoved } from '../../src/planning/unprotected.ts';
import { condensed } from './layout.ts';
import { textTable } from './text-table.ts';

type Slot = { readonly moves: readonly Move[] };
export type Caution = { readonly code: string; readonly subject: string; readonly message: string };

/** The nodes that a repair leaves in use, and the saving per hour that remains, if it is known. */
export interface Shortfall {
  readonly staying: readonly string[];
  readonly saved: string | undefined;
}

/**
 * Describes a plan's changes: which pods move, which nodes are emptied, and the saving.
 * @param remaining the plan's slots as repaired for the current cluster
 * @param cautions come before the plan's warnings
 */
export function difference(
  { slots, cost, bill, unpriced, warnings, options, placement }: Plan,
  remaining: readonly Slot[] = slots,
  cautions: readonly Caution[] = [],
  evictions = 0,
  shortfall?: Shortfall,
): string {
  const moves = netMoves(remaining.flatMap((slot) => slot.moves));
  // A run may remove empty nodes without a move, and one of them may be meant by a stale name.
  const stale = warnings.flatMap(({ cause, message }) =>
    cause === 'stale-names' ? `Warning: ${message}` : [],
  );
  const cutOff = warnings.flatMap(({ cause, message }) => (cause === SERVICE_CUT_OFF ? message : []));
  if (moves.length === 0) return `${[...cutOff, 'No pods move', ...stale].join('\n')}\n`;
  const rows = [...Map.groupBy(moves, ({ workload, from, to }) => `${workload} ${from} ${to}`).values()].map(
    (some) => {
      const [{ workload, from, to }] = some;
      const down = some.filter(({ mode }) => mode === 'recreate').length;
      return [workload, String(some.length), from, to, down > 0 ? String(down) : ''];
    },
  );
  const emptied = [
    ...new Set(slots.flatMap((slot) => slot.emptied)).difference(new Set(shortfall?.staying)),
  ].filter((node) => !options?.keep?.nodes.includes(node) || options.drain?.nodes.includes(node));
  // The saving that is shown here leaves out the nodes that are empty already.
  const relevant = warnings.filter(
    ({ code, cause = code }) =>
      !isFinding('stale-names', 'empty-nodes', SERVICE_CUT_OFF)({ code, cause }) &&
      !(options?.evacuate && hasTrait(cause, 'not-of-evacuation')),
  );
  return `${[
    ...cutOff,
    ...textTable([
      ['Workload', 'Replicas', 'From', 'To', isReplicatedOnly(options) ? 'Restarted' : 'With downtime'],
      ...rows,
    ]),
    '',
    `Disruption: ${evictions > 0 ? `${counted(moves.length, 'moves')}, and ${counted(evictions, 'pods')} evicted before a replacement runs` : disruptionOf(remaining, options)}`,
    ...(keepsAllNodes(options ?? {})
      ? []
      : [
          emptied.length === 0 ? 'Empties no nodes' : `Empties: ${emptied.join(', ')}`,
          savingLine({ cost, bill, unpriced }, shortfall),
        ]),
    ...condensed(cautions).map((text) => `Caution: ${text}`),
    ...condensed(ofMoved(relevant, { placement, slots: remaining })).map((text) => `Warning: ${text}`),
    ...stale,
  ].join('\n')}\n`;
}

function savingLine(
  { cost, bill, unpriced }: Pick<Plan, 'cost' | 'bill' | 'unpriced'>,
  shortfall?: Shortfall,
): string {
  const [planned, { currency }] = [bill, cost];
  const { saved } = shortfall ?? planned;
  if (saved === undefined) return `Saves less than the planned ${planned.saved} ${currency} per hour`;
  const percent = shortfall
    ? savedPercent(money(planned.before), money(planned.before) - signedMoney(saved))
    : planned.savedPercent;
  return `Saves ${saved} ${currency} per hour${unpriced ? '' : ` (${percent} %)`}, ${perMonth(saved)} ${currency} per month`;
}

export function disruptionOf(slots: readonly Slot[], options: RestartOptions = {}): string {
  const moves = slots.flatMap((slot) => slot.moves);
  const downtime = moves.filter(({ mode }) => mode === 'recreate').length;
  return disruption({ objective: { moves: moves.length, slots: slots.length }, downtime, options });
}

/** The net move of each replica. One that returns to its node is omitted. */
function netMoves(moves: readonly Move[]): Move[] {
  const byReplica = Map.groupBy(moves, ({ workload, replica }) => `${workload} ${replica}`);
  return [...byReplica.values()]
    .map((own) => ({
      ...own[0],
      to: own[own.length - 1].to,
      mode: own.some(({ mode }) => mode === 'recreate') ? ('recreate' as const) : own[0].mode,
    }))
    .filter(({ from, to }) => from !== to);
}
