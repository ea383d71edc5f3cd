import { counted } from '../../src/model/values/counted.ts';
import type { Explanation, Reason } from '../../src/reasons/explanation.ts';

/** Reasons as text: each node and workload that stays, with its obstacles. */
export function reasonsTable({ nodes, workloads, demand, relaxations, untried, work }: Explanation): string {
  const kept = nodes.flatMap((one) => entry(one.node, one));
  const staying = workloads.flatMap((one) => entry(one.workload, one));
  const open = (entries: readonly Known[]): number => entries.filter(({ proved }) => proved === false).length;
  const unfinished = Object.entries({ nodes: open(nodes), workloads: open(workloads), limits: untried })
    .filter(([, count]) => count > 0)
    .map(([things, count]) => counted(count, things));
  const sections = [
    demand ? demanded(demand) : [],
    titled('What would have to change to empty a node', kept),
    titled('Why workloads stay', staying),
    titled(
      'Effect of relaxing a limit',
      relaxations.map(({ message, proved }) => `  ${message}${proved ? '' : ', or more'}`),
    ),
    [
      `The explanation took ${work} work units${unfinished.length > 0 ? `. It did not finish for ${unfinished.join(', ')}; raise --explain-limit.` : ''}`,
    ],
  ];
  return `${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

function titled(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${title}:`, ...lines];
}

interface Known {
  reasons?: readonly Reason[] | undefined;
  proved?: boolean | undefined;
}

function entry(name: string, { reasons = [] }: Known): string[] {
  return reasons.map(
    ({ message }, i) => `  ${i === 0 ? `${name}:` : ' '.repeat(name.length + 1)} ${message}`,
  );
}

const POSSIBLE = {
  yes: 'can all be emptied',
  no: 'cannot all be emptied',
  unknown: 'may or may not be possible to empty',
};

function demanded({ nodes, possible, costs, ...known }: NonNullable<Explanation['demand']>): string[] {
  const price = costs ? `, at ${costs.value} ${costs.unit} more than the plan` : '';
  const title = `${nodes.join(', ')} ${POSSIBLE[possible]}${price}`;
  if (possible === 'yes') return [title];
  const more = known.proved ? [] : ['  there may be more reasons; raise --explain-limit'];
  return [`${title}:`, ...entry('because', known), ...more];
}
