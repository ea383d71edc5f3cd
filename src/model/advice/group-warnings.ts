import type { CheckContext } from '../check/context.ts';
import { gatherings } from '../check/keep-majority.ts';
import type { Warning } from '../plan.ts';

/** What a plan risks for replicated groups: a failover, and a majority in one place where that rule is lifted. */
export function groupWarnings(context: CheckContext): Warning[] {
  const { indexed, replay } = context;
  const { replicated = [], workloads } = indexed;
  const moves = Map.groupBy(
    replay.flatMap(({ carried }) => carried),
    ({ workload }) => workload,
  );
  const members = new Set(replicated.flatMap((group) => [...group.members]));
  const hasPrimary = (workload: number): boolean =>
    indexed
      .replicas(workload)
      .values()
      .some(({ primary }) => primary);
  const led = new Set(
    replicated.flatMap((group) => (group.members.values().some(hasPrimary) ? [...group.members] : [])),
  );
  const failovers = [...moves]
    .filter(([workload]) => members.has(workload))
    .sort(([a], [b]) => a - b)
    .flatMap(([workload, own]): Warning[] => {
      const subject = workloads[workload].key;
      const movesPrimary = own.some(({ move }) => indexed.replicas(workload).get(move.replica)?.primary);
      if (led.has(workload) && !movesPrimary) return [];
      const message = movesPrimary
        ? `The primary of ${subject} restarts, which causes a failover.`
        : `A failover may happen in ${subject}, because its primary may be among the members that restart.`;
      return [{ code: 'failover', subject, message }];
    });
  const gathered = new Map(gatherings(context).map(({ group, violation }) => [group, violation.message]));
  return [
    ...failovers,
    ...Array.from(
      gathered,
      ([subject, what]): Warning => ({
        code: 'gathered-majority',
        subject,
        message: `In this plan, ${what}.`,
      }),
    ),
  ];
}
