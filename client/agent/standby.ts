import type { Kube } from '../cluster/kube.ts';
import { Election } from '../execute/journal/election.ts';
import { ABANDON_AFTER_S } from './abandoned-run.ts';

/** Reading a large cluster delays the leader's renewals by many seconds, so the standby waits as long as it can. */
const TAKEOVER_S = { least: 18, most: 50 };
/** After a crash, the standby must take the run over before the sweeper undoes its batch. */
const BEFORE_SWEEPER_S = 40;

/** Elects the replica of the agent that plans and applies. */
export function agentElection(kube: Kube, abandonAfterS: number = ABANDON_AFTER_S): Election {
  const latest = Math.min(TAKEOVER_S.most, Math.floor(abandonAfterS) - BEFORE_SWEEPER_S);
  return new Election(kube, 'restow-agent', {}, Math.max(TAKEOVER_S.least, latest));
}
