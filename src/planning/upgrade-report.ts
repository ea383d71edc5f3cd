/** Brings a saved report of any release into today's form. */

import { upgradePlan } from '../model/upgrade/plan.ts';
import { upgradeWarning } from '../model/upgrade/warnings.ts';
import type { Report, SavedReport } from './report/format.ts';
import { listedMoves } from './report/moves.ts';

export function upgradeReport(saved: SavedReport): Report {
  const plan = upgradePlan(saved.plan);
  return {
    ...saved,
    plan,
    warnings: saved.warnings.map(upgradeWarning),
    // A report without `risks` stated them as caveats.
    risks: saved.risks ?? saved.caveats.map((message) => ({ code: 'caveat', source: 'input', message })),
    moves: saved.moves ?? listedMoves(plan).map((move) => ({ ...move, reason: '', reasonCode: 'unknown' })),
    // A remedy frees at most all nodes of its blocker.
    blockers: saved.blockers.map(({ alone, ...blocker }) => ({
      ...blocker,
      alone: alone ?? { nodes: blocker.nodes, monthlyCost: blocker.monthlyCost },
    })),
    nodes: saved.nodes.map((node) => (node.reason ? { reasonCode: 'unknown', ...node } : node)),
  };
}
