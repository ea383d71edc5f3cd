import { counted } from '../../src/model/values/counted.ts';
import { oneLine } from '../../src/network/drawing.ts';
import type { ReportNode } from './nodes.ts';
import type { Report } from './report.ts';
import { disruption, monthly, perMonth, sentence } from './wording.ts';

/** Characters per list. All lists together fit the 65,536 of a GitHub comment. */
const BUDGET = { moves: 28_000, nodes: 6_000, text: 2_500 };

/** A code span also stops links, @mentions and emoji, which backslashes do not. */
function code(text: string): string {
  const line = oneLine(text, 600);
  const fence = '`'.repeat(1 + Math.max(0, ...(line.match(/`+/g) ?? []).map((run) => run.length)));
  return fence.length > 1 ? `${fence} ${line} ${fence}` : `\`${line}\``;
}

function row(...cells: (string | number)[]): string {
  // Parsers disagree about a backslash before an escaped pipe, so a space separates them.
  return `| ${cells.map((cell) => String(cell).replaceAll('\\|', '\\ |').replaceAll('|', '\\|')).join(' | ')} |`;
}

function header(...titles: string[]): string {
  return `${row(...titles)}\n${row(...titles.map(() => '---'))}\n`;
}

function section(title: string, lines: string[], budget: number, head = '', isOpen = false): string {
  if (lines.length === 0) return '';
  let length = 0;
  const shown = lines.filter((line) => {
    length += line.length + 1;
    return length <= budget;
  });
  const rest =
    shown.length < lines.length ? `\n\nAnd ${lines.length - shown.length} more. \`-o html\` lists all.` : '';
  return `<details${isOpen ? ' open' : ''}><summary>${title} (${lines.length})</summary>\n\n${head}${shown.join('\n')}${rest}\n\n</details>`;
}

export function markdownReport({
  plan,
  nodes,
  isPriced,
  facts,
  caveats,
  pins,
  pinSummary,
  findings,
  reasons,
}: Report): string {
  const { cost } = plan;
  const having = (outcome: ReportNode['outcome']): ReportNode[] =>
    nodes.filter((node) => node.outcome === outcome);
  const nodeTable = (title: string, some: ReportNode[]): string =>
    section(
      title,
      some.map(({ name, zone, pool, price }) =>
        row(code(name), zone ? code(zone) : '', pool ? code(pool) : '', price ? perMonth(price) : 'no price'),
      ),
      BUDGET.nodes,
      header('Node', 'Zone', 'Pool', `${cost.currency} per month`),
    );
  const [kept, removed, added] = [having('kept'), having('removed'), having('added')];
  const blocks = [
    cost.saved.startsWith('-')
      ? `## Restow plan: costs ${monthly(cost.saved.slice(1), plan)} more`
      : `## Restow plan: saves ${monthly(cost.saved, plan)}${isPriced ? ` (${cost.savedPercent} %)` : ''}`,
    [plan.slots.length > 0 ? sentence(disruption(plan)) : 'No pod moves.', ...facts].join(' '),
    ...caveats.map((text) => `> **Note:** ${text}`),
    `${header('', 'Before', 'After')}${row(`${cost.currency} per month`, perMonth(cost.before), perMonth(cost.after))}\n${row('Nodes', kept.length + removed.length, kept.length + added.length)}`,
    ...findings.map(({ title, messages }) =>
      section(
        title,
        messages.map((text) => `- ${code(text)}`),
        BUDGET.text,
        '',
        true,
      ),
    ),
    nodeTable('Nodes to remove', removed),
    nodeTable('Nodes to add', added),
    section(
      'Moves',
      plan.slots.flatMap(({ moves }, i) =>
        moves.map(({ workload, replica, from, to, mode }) =>
          row(i + 1, ...[workload, replica, from, to].map(code), mode),
        ),
      ),
      BUDGET.moves,
      header('Slot', 'Workload', 'Pod', 'From', 'To', 'Mode'),
    ),
    pins.length > 0 && pinSummary,
    section(
      'Pins',
      pins.map(
        (pin) => `- ${code(pin.cause)} (${counted(pin.nodes.length, 'nodes')}): ${pin.remedy}; ${pin.effect}`,
      ),
      BUDGET.text,
    ),
    section(
      'Why nodes stay',
      (reasons?.nodes ?? [])
        .filter(({ state }) => state === 'kept')
        .map(
          ({ node, reasons = [], proved }) =>
            `- ${code(node)}: ${[...reasons.map(({ message }) => code(message)), ...(proved ? [] : ['not proved within the work limit'])].join('; ')}`,
        ),
      BUDGET.nodes,
    ),
  ];
  return `${blocks.filter(Boolean).join('\n\n')}\n`;
}
