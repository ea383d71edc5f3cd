/** A plan without its snapshot, as text. */

import { nodesToRemove } from '../../src/model/plan/removable.ts';
import type { Plan } from '../../src/model/plan.ts';
import { someOf } from '../../src/model/values/prose.ts';
import { code, markdownMoves } from '../../src/planning/report/markdown.ts';
import { type ListedMove, listedMoves } from '../../src/planning/report/moves.ts';
import { status } from '../../src/planning/report/proof-text.ts';
import { disruption, perMonth } from '../../src/planning/report/wording.ts';
import { nodeReasons } from '../../src/reasons/moves/explain-moves.ts';
import { labelled } from '../terminal/layout.ts';
import { moveTable, paragraphs, planDetails } from '../terminal/plan-table.ts';

/** Characters for a list of nodes. */
const NAMES_LENGTH = 400;

/** A move whose reason needs the snapshot has none. */
export function movesOf(plan: Plan): ListedMove[] {
  const reasonOf = nodeReasons(plan);
  return listedMoves(plan).map((move) => ({ ...move, reason: reasonOf(move)?.message }));
}

function factsOf(plan: Plan): [label: string, text: string][] {
  const { bill, cost, opened = [], slots, assumptions, unpriced } = plan;
  const doubts = [
    assumptions?.estimatedPrices ? ', estimated' : '',
    unpriced ? ', without the nodes that have no price' : '',
  ].join('');
  const facts: [string, string][] = [
    [
      'Bill',
      `${perMonth(bill.whole.before)} → ${perMonth(bill.after)} ${cost.currency} a month, saves ${perMonth(bill.whole.saved)}${doubts}`,
    ],
    ['Remove', someOf(nodesToRemove(plan), NAMES_LENGTH)],
    [
      'Add',
      someOf(
        opened.map(({ node }) => node),
        NAMES_LENGTH,
      ),
    ],
    ['Moves', slots.length > 0 ? disruption(plan) : 'none'],
    ['Status', status(plan)],
  ];
  return facts.filter(([, text]) => text);
}

export function planText(plan: Plan, width: number, isWide: boolean): string {
  const facts = factsOf(plan).map(([label, text]) => labelled(label, text, width));
  if (isWide) return `${paragraphs([facts])}\n${planDetails(plan, movesOf(plan))}`;
  const warnings = plan.warnings.length > 0 ? ['The plan has warnings. See them with -o wide.'] : [];
  return paragraphs([facts, moveTable(movesOf(plan)), warnings]);
}

export function planMarkdown(plan: Plan): string {
  const facts = factsOf(plan).map(([label, text]) => `- **${label}:** ${code(text)}`);
  const warnings = plan.warnings.map(({ message }) => `- **Warning:** ${code(message)}`);
  return paragraphs([[...facts, ...warnings], [markdownMoves(movesOf(plan))].filter(Boolean)]);
}
