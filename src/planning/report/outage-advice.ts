/** The settings that give a cluster the room for an outage, or let it keep less. */

import { isPlaceholder, withoutPlaceholders } from '../../model/options/placeholders.ts';
import { countReplicas } from '../../model/snapshot/placement.ts';
import { outageLevels, statedLevels } from '../../model/snapshot/reserve.ts';
import { workloadKey } from '../../model/snapshot.ts';
import { someOf } from '../../model/values/prose.ts';
import type { Solved } from '../solve-request.ts';
import type { OwnWarning, Report } from './format.ts';
import { warningFor } from './warning-text.ts';

/** Pods of negative priority give way in an outage, but the reserve keeps room to start them too. */
export function placeholderWarnings({ request, plan: { options } }: Solved): OwnWarning[] {
  if (outageLevels(options.reserve).length === 0) return [];
  const { workloads } = withoutPlaceholders(request.snapshot, options.ignorePriorityBelow);
  const names = workloads
    .filter((each) => isPlaceholder(each, 0) && countReplicas(each) > 0)
    .map(workloadKey);
  if (names.length === 0) return [];
  return [warningFor(undefined, { code: 'placeholder-room', subject: someOf(names.sort(), 30) })];
}

/** The command's flags that rent the room which the reserve lacks. Empty if it lacks none, or no node is on offer. */
export function rentRoomText({
  plan,
  resilience,
  nodes,
}: Pick<Report, 'plan' | 'resilience' | 'nodes'>): string {
  const { reserve, repair, openable, makeRoom, rebalance } = plan.options;
  const short = resilience.outages?.find(
    ({ level, before, after }) =>
      outageLevels(reserve).includes(level) && before.length > 0 && after.length > 0,
  );
  if (!short || makeRoom || rebalance) return '';
  if (!openable?.length && !nodes.some(({ instanceType }) => instanceType)) return '';
  const flags = [
    !statedLevels(reserve).includes(short.level) && `--reserve ${short.level}-loss`,
    !repair && '--repair',
    !openable?.length && '--catalog',
  ].filter(Boolean);
  return flags.length > 0 ? `To rent the room for a ${short.level}'s loss, add ${flags.join(' ')}` : '';
}
