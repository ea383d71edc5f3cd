import type { Explanation, Reason } from '../../src/reasons/explanation.ts';

/** Reasons as a person reads them: what is kept and stays, each with what stands in its way. */
export function reasonsTable({ nodes, workloads, demand, relaxations, untried, work }: Explanation): string {
  const kept = nodes.flatMap((one) => entry(one.node, one));
  const staying = workloads.flatMap((one) => entry(one.workload, one));
  const sections = [
    demand ? demanded(demand) : [],
    titled('Why nodes stay', kept),
    titled('Why workloads stay', staying),
    titled(
      'Effect of relaxing a limit',
      relaxations.map(({ message, proved }) => `  ${message}${proved ? '' : ', or more'}`),
    ),
    untried > 0 ? [`Limits not tried within the work limit: ${untried}`] : [],
    [`The explanation took ${work} work units`],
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
  rulesProved?: boolean | undefined;
}

function entry(name: string, { reasons, proved = false, rulesProved = false }: Known): string[] {
  if (reasons === undefined) return [];
  const lines = reasons.map(({ message }) => message);
  if (!proved && rulesProved && reasons.length > 0)
    lines.push('no other rule blocks it; the saving is unknown: the work limit was reached');
  else if (!proved)
    lines.push(
      reasons.length > 0
        ? 'there may be more reasons: the work limit was reached'
        : 'unknown: the work limit was reached',
    );
  return lines.map((line, i) => (i === 0 ? `  ${name}: ${line}` : `  ${' '.repeat(name.length)}  ${line}`));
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
  return [`${title}:`, ...entry('because', known)];
}
