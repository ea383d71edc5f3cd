import type { Drawn } from '../runs/drawn.ts';
import type { Finding } from '../runs/exceptions.ts';
import type { History } from '../runs/history.ts';
import type { RunPromise } from '../runs/promises.ts';
import { touched } from '../runs/rules.ts';

/** No run exceeds its approval. The other promises judge it by the settings at its start. */
function* keepsApproval(history: History, drawn: Drawn): Iterable<Finding> {
  if (!drawn.approves && !drawn.served) return;
  const claims = history.all('claimed');
  if (history.before(claims[0]).has('begin')) yield ['a pod moves without a plan'];
  for (const [i, claim] of claims.entries()) {
    const decision = history
      .before(claim)
      .all('approved', 'rejected')
      .findLast(({ plan }) => plan === claim.plan);
    if (decision?.is !== 'approved') {
      yield ['a plan runs without an approval'];
      continue;
    }
    const run = history.before(claims[i + 1]).after(claim);
    const covered = [...decision.empties, ...((drawn.goal === 'evacuate' && drawn.drained) || [])];
    if (run.all('emptied').some(({ node }) => !covered.includes(node))) yield ['another node is emptied'];
    const moves = touched(run, drawn).filter(({ isMove }) => isMove);
    if (moves.length > decision.maxMoves) yield ['too many moves'];
    const forward = run.before(run.all('run').find(({ isBack }) => isBack));
    const stopped = Map.groupBy(
      forward.all('stop').filter(({ isNeeded }) => isNeeded),
      ({ app }) => app,
    );
    for (const [app, stops] of stopped)
      if (new Set(stops.map(({ pod }) => pod)).size > decision.restarts.filter((name) => name === app).length)
        yield ['an unlisted restart'];
  }
}

export const APPROVAL: Record<string, RunPromise> = { keepsApproval };
