/** `--from` takes the moves of a saved plan, but not its options. */
import { withExistingNames } from '../../../src/model/options/existing.ts';
import { leavesEarlier } from '../../../src/model/options/from.ts';
import { roleOf } from '../../../src/model/options/roles.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { isSame } from '../../../src/planning/settings/combine.ts';
import type { Solved } from '../../../src/planning/solve-request.ts';
import { earlierPlanIn } from '../../input/request-arguments.ts';

/** What the user should know about the effect of `--from`. @param from the flag's value */
export function remarkOnEarlier(
  { request: { snapshot }, plan }: Solved,
  from: string | undefined,
): string | undefined {
  const { strategy, repair, makeRoom, rebalance } = plan.options;
  if (rebalance) return '--from has no effect with --rebalance.';
  if (strategy !== 'auto' || repair || makeRoom)
    return '--from has no effect with --repair, --make-room or another strategy than auto.';
  const earlier = from === undefined ? undefined : earlierPlanIn(from);
  const [before, now] = [earlier ?? plan, plan].map((each) =>
    chosenIn(each, snapshot, earlier?.binding ?? []),
  );
  const differing = Object.keys({ ...before, ...now }).filter((name) => !isSame(before[name], now[name]));
  if (differing.length > 0)
    return `--from takes only the moves of its plan, which had other settings for ${differing.sort().join(', ')}. Repeat its flags to keep them.`;
  return leavesEarlier(plan)
    ? '--from: most of its moves no longer fit, or are clearly worse, so this is a new plan.'
    : undefined;
}

/** A default that follows the cluster counts only if it limited the earlier plan. */
function chosenIn(
  { options, assumptions }: Plan,
  snapshot: Snapshot,
  binding: readonly string[],
): Record<string, unknown> {
  const { objective, openable, reserve, minimumSaving } = options;
  const { exclude, workLimit: _, openable: __, ...others } = withExistingNames(snapshot, options);
  return {
    ...Object.fromEntries(
      Object.entries(others).filter(([name]) => !roleOf(name).isDerived || binding.includes(name)),
    ),
    objective: objective.kind,
    catalog: openable !== undefined,
    minimumSaving: minimumSaving !== undefined,
    reserve: { ...reserve, nodes: undefined },
    excludeNodes: exclude?.nodes,
    excludeWorkloads: exclude?.workloads,
    unpin: assumptions?.unpin,
  };
}
