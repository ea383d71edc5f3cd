/** Approvals of outdated moves, between today's agents and servers and released ones. */
import assert from 'node:assert/strict';
import { Service } from '../../../client/claims/service.ts';
import { withRetained } from '../../generate/retained.ts';
import { ask } from './inputs.ts';

/** Today's agent gets a plan approved. */
async function approved(url: string, deployment: string): Promise<{ agent: Service; id: string }> {
  const agent = new Service({ url, deployment }, undefined);
  const plans = `${url}/v1/deployments/${deployment}/plans`;
  await agent.send(withRetained());
  await agent.reportLimits({ repairs: true, keptNodes: [] });
  const { id } = await ask('POST', plans, {});
  assert.equal(await agent.isApprovable(id), true);
  await ask('POST', `${plans}/${id}/approve`, {});
  return { agent, id };
}

async function outdated(url: string, deployment: string): Promise<string> {
  const { agent, id } = await approved(url, deployment);
  const snapshot = withRetained();
  snapshot.nodes[0].allocatable = { cpu: 1 };
  await agent.send(snapshot);
  assert.equal((await agent.record(id))?.state, 'approved');
  return id;
}

export async function getsNoOutdatedMoves(
  url: string,
  deployment: string,
  Released: typeof Service,
): Promise<void> {
  const id = await outdated(url, deployment);
  assert.equal(await new Released({ url, deployment }, undefined).claim(id, 60), undefined);
}

export async function claimsOutdatedMoves(
  url: string,
  deployment: string,
  Agent: typeof Service,
): Promise<void> {
  const id = await outdated(url, deployment);
  assert.ok(await new Agent({ url, deployment }, undefined).claim(id, 60, true));
}
