import { counted } from '../../src/model/values/counted.ts';
import { someOf } from '../../src/model/values/prose.ts';
import { textTable } from '../terminal/text-table.ts';
import type { Verification } from './verify.ts';

const OUTCOMES = {
  achieved: 'achieved: the emptied nodes were removed, and the cluster costs no more than promised',
  missed: 'missed',
  unknown: 'unknown: prices are missing',
} satisfies Record<Verification['outcome'], string>;
const UNCHANGED = 'achieved: the cluster costs no more than promised';
const STATES = { gone: 'removed', empty: 'empty, still billed', 'in-use': 'in use' };

/** The result of `restow verify` as text. */
export function verificationTable({
  outcome,
  emptied,
  cost,
  bill,
  limits,
  added,
  replicas,
  workloads,
}: Verification): string {
  const { currency, before, promised, now, withoutPrice } = cost;
  const billed = emptied.filter(({ state }) => state === 'empty').length;
  const atLeast = withoutPrice.length > 0 ? 'at least ' : '';
  const elsewhere = workloads
    .map(({ workload, planned, now }) => [workload, beyond(planned, now), beyond(now, planned)])
    .filter(([, missing, instead]) => missing !== '' || instead !== '');
  const verdict = outcome === 'achieved' && emptied.length === 0 ? UNCHANGED : OUTCOMES[outcome];
  const lines = [
    `Outcome   ${verdict}${billed > 0 ? `: remove ${counted(billed, 'empty nodes')} to lower the bill` : ''}`,
    `Cost      ${before} ${currency} per hour before, ${promised} promised, ${atLeast}${now} now`,
    ...(bill
      ? [
          `Bill      ${bill.before} ${currency} per hour before, ${bill.promised} promised, ${bill.now ? `${atLeast}${bill.now} now` : 'unknown now: the prices lack the commitments'}`,
        ]
      : []),
    `Replicas  ${replicas.planned} when planned, ${replicas.now} now`,
    `Moved     ${workloads.length - elsewhere.length} of ${counted(workloads.length, 'workloads')} run where the plan put them`,
  ];
  if (limits) lines.push(limitsLine(limits));
  if (withoutPrice.length > 0) lines.push(`No price  ${withoutPrice.join(', ')}`);
  if (added.length > 0)
    lines.push(`New       ${counted(added.length, 'nodes')} added since the plan: ${added.join(', ')}`);
  const nodes = emptied.map(({ node, state, replicas, hasOutstayed }) => [
    node,
    STATES[state] +
      (replicas > 0 ? ` by ${counted(replicas, 'replicas')}` : '') +
      (hasOutstayed ? '; reopened, because the autoscaler did not remove it' : ''),
  ]);
  return `${[
    ...lines,
    ...table(['Emptied node', 'Now'], nodes),
    ...table(['Workload', 'Missing from', 'Found on'], elsewhere),
  ].join('\n')}\n`;
}

function limitsLine({ total, met, missed }: NonNullable<Verification['limits']>): string {
  return `Latency   ${met} of ${counted(total, 'limits')} met now${met < total ? `; missed: ${someOf(missed, 60)}` : ''}`;
}

function table(heading: readonly string[], rows: readonly (readonly string[])[]): string[] {
  return rows.length === 0 ? [] : ['', ...textTable([heading, ...rows])];
}

/** The replicas on each node in excess of those in `others`. */
function beyond(nodes: Readonly<Record<string, number>>, others: Readonly<Record<string, number>>): string {
  return Object.entries(nodes)
    .map(([node, count]) => [node, count - (others[node] ?? 0)] as const)
    .filter(([, count]) => count > 0)
    .map(([node, count]) => (count === 1 ? node : `${node} (${count})`))
    .join(', ');
}
