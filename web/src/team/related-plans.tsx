/** The other plans that a person should know of before deciding on one. */
import type { JSX } from 'preact';
import type { DeploymentPlan, PlanState } from '../../../sdk/typescript/src/index.ts';
import { MAX_APPROVED } from '../../../src/model/approved-by-policy.ts';
import { type Goal, goalOf } from '../../../src/model/options/goals.ts';
import { someOf } from '../../../src/model/values/prose.ts';
import { api } from '../api/session.ts';
import { dateTime } from '../ui/format.ts';
import { isEmpty } from './state.tsx';

interface Purpose {
  goal: Goal;
  drained: ReadonlySet<string>;
}

export interface Related {
  /** The newest later proposal with the same goal. */
  newer: DeploymentPlan | undefined;
  /** If an approved plan drains a node that this drain lacks: the nodes of them all. */
  allDrained: string[] | undefined;
}

/** Lists omit a plan's options. Those never change, so each plan is fetched once. */
const purposes = new Map<string, Purpose>();

async function purposeOf(name: string, { id }: DeploymentPlan): Promise<Purpose> {
  const known = purposes.get(id);
  if (known) return known;
  const options = (await api().getDeploymentPlan({ path: { name, id } })).data.plan?.options;
  const purpose = { goal: goalOf(options ?? {}), drained: new Set(options?.drain?.nodes) };
  purposes.set(id, purpose);
  return purpose;
}

async function plansIn(name: string, state: PlanState): Promise<DeploymentPlan[]> {
  const query = { state, limit: String(MAX_APPROVED) };
  return (await api().listDeploymentPlans({ path: { name }, query })).data.items;
}

async function newerPlan(name: string, plan: DeploymentPlan, own: Purpose): Promise<Related['newer']> {
  for (const other of await plansIn(name, 'proposed')) {
    if (other.createdAt <= plan.createdAt || isEmpty(other)) continue;
    const { goal, drained } = await purposeOf(name, other);
    if (goal === own.goal && drained.isSupersetOf(own.drained)) return other;
  }
  return undefined;
}

export async function relatedPlans(name: string, plan: DeploymentPlan): Promise<Related> {
  const own = await purposeOf(name, plan);
  let all = own.drained;
  for (const other of all.size > 0 ? await plansIn(name, 'approved') : [])
    all = all.union((await purposeOf(name, other)).drained);
  return {
    newer: await newerPlan(name, plan, own),
    allDrained: all.size > own.drained.size ? [...all].sort() : undefined,
  };
}

export function RelatedPlans({ name, newer, allDrained }: Related & { name: string }): JSX.Element {
  return (
    <>
      {allDrained && (
        <p class="notice">
          <strong>Another evacuation is already approved, and only one will run.</strong> To empty{' '}
          {someOf(allDrained)}, use one plan for all of them.
        </p>
      )}
      {newer && (
        <p>
          <a href={`#/deployments/${name}/plans/${newer.id}`}>
            Open the newer plan of {dateTime(newer.createdAt)}
          </a>
        </p>
      )}
    </>
  );
}
