/** An executor uploads the cluster after its run, although it may lack the scope `plan`. */

import type { Context } from 'hono';
import { deploymentPlan } from '../../store/deployment-plans.ts';
import { deploymentByName } from '../../store/deployments.ts';
import type { Statement } from '../../store/tenant-store.ts';
import { hasScope, missingScope } from '../auth/access.ts';
import type { AppEnv } from '../context.ts';
import { RequestProblem } from '../http/problem.ts';
import { storeOf } from '../http/store.ts';

/** @throws RequestProblem `forbidden` unless the caller may plan, or has made the deployment's latest claim */
export async function requireUploader(context: Context<AppEnv>, name: string): Promise<void> {
  const actor = context.get('actor');
  if (hasScope(actor, 'plan')) return;
  const store = storeOf(context);
  const { deployment } = (await deploymentByName(store, name)) ?? {};
  const plan = deployment && (await deploymentPlan(store, deployment.id, 'latest', `${deployment.claims}`));
  if (plan?.claim !== deployment?.claims || plan?.claimant !== actor.id) throw missingScope('plan');
}

/** @param saving what the upload changes in the options @throws RequestProblem `forbidden` if the caller may not */
export function requireRightToSave(context: Context<AppEnv>, saving: readonly Statement[]): void {
  if (saving.length > 0 && !hasScope(context.get('actor'), 'plan'))
    throw new RequestProblem(
      'forbidden',
      "An upload that changes the deployment's options requires the scope plan.",
    );
}
