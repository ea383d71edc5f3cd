/** Chooses among a deployment's approved plans as the agent does. */
import { isDeepStrictEqual } from 'node:util';
import type { Plan } from '../../src/model/plan.ts';
import { readPlan } from '../../src/model/read-plan.ts';
import { errorLine } from '../../src/model/values/error-list.ts';
import { drainedNodes, inClaimOrder } from '../claims/drains-first.ts';
import type { Listed, Service } from '../claims/service.ts';
import { revealed } from '../planner/pseudonyms/pseudonyms.ts';
import { Failure } from '../terminal/failure.ts';

/** @returns undefined if no plan is approved @throws Failure */
export async function approvedPlan(service: Service): Promise<Listed | undefined> {
  const all = await service.allApproved(new AbortController().signal, false);
  return (await inClaimOrder(all, async (id) => drainedNodes(await planOf(service, id)))).at(0);
}

/** @throws Failure */
export async function planOf(service: Service, id: string): Promise<Plan> {
  return readServed(await service.plan(id), id);
}

/** @throws Failure */
export function readServed(document: unknown, id: string): Plan {
  const plan = readPlan(document);
  if ('errors' in plan)
    throw new Failure(`this version cannot read the plan ${id}: ${errorLine(plan.errors[0])}`, 2);
  if (!isDeepStrictEqual(revealed(document), document))
    throw new Failure(
      `the plan ${id} has pseudonyms, and its run would send real names. Download it, and apply the file`,
    );
  return plan;
}
