/** A proposal whose work others have done waits for no decision. */

import type { Snapshot } from '../model/snapshot.ts';
import { listPlans, markObsolete } from '../store/deployment-plans.ts';
import type { KnownDeployment } from '../store/deployments.ts';
import type { Statement, TenantStore } from '../store/tenant-store.ts';
import { planOf } from './stored.ts';
import { whyObsolete } from './verdict.ts';

/** Each upload reads so many of the newest proposals. */
const MOST_JUDGED = 3;

/** For the batch that stores `next`. Only the proposals of the last planned snapshot count as waiting. */
export async function markObsoleteProposals(
  store: TenantStore,
  known: KnownDeployment,
  next: Snapshot,
  now: number,
): Promise<Statement[]> {
  const proposed = await listPlans(store, known.deployment, { limit: MOST_JUDGED }, 'proposed', now);
  const statements: Statement[] = [];
  for (const record of proposed.filter(({ snapshot }) => snapshot === proposed[0].snapshot)) {
    const plan = await planOf(store, known, record.id);
    const isObsolete = Boolean(plan?.slots.length && whyObsolete(plan, next, next));
    if (Number(isObsolete) !== record.isObsolete) statements.push(markObsolete(store, record.id, isObsolete));
  }
  return statements;
}
