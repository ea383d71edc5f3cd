import type { Collected } from '../cluster/collect.ts';
import type { Kube } from '../cluster/kube.ts';
import { Gatekeeper } from '../execute/act/gatekeeper.ts';
import type { Commission } from '../execute/journal/journal.ts';
import { groupsOf } from '../execute/plan/group.ts';
import { Failure } from '../terminal/failure.ts';
import type { Policy } from './policy.ts';

/** Why replicas can't be moved in any way that this agent has. */
export async function noWay(
  kube: Kube,
  { slots }: Pick<Commission, 'slots'>,
  collected: Collected,
  { adopt }: Policy,
): Promise<string | undefined> {
  const moves = slots.flatMap((slot) => slot.moves);
  const gatekeeper = await Gatekeeper.of(kube, {});
  try {
    const groups = groupsOf(moves, '', collected, await gatekeeper.objection());
    const adopted = groups.filter(({ way }) => way === 'adopt').map(({ title }) => title);
    if (adopted.length === 0 || adopt) return undefined;
    return `the policy of the cluster does not let the agent make pods, which moving ${adopted.join(', ')} needs`;
  } catch (error) {
    if (error instanceof Failure) return error.message;
    throw error;
  }
}
