import type { Kube } from '../cluster/kube.ts';
import { Election } from '../execute/journal/election.ts';

/**
 * Reading a large cluster delays the leader's renewals by many seconds. After a crash, the standby must still come
 * before the sweeper, which by default undoes the batch after 90 seconds.
 */
const TAKEOVER_S = 50;

/** Elects the replica of the agent that plans and applies. */
export function agentElection(kube: Kube): Election {
  return new Election(kube, 'restow-agent', {}, TAKEOVER_S);
}
