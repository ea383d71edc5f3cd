import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { Tallies } from './tally.ts';

/**
 * Rule keep-majority (option `keepMajority`): after a slot, a node or zone in which a member of a replicated group has
 * arrived holds less than half of the group, or no more than the fullest did at the start. Nodes without a zone
 * form one zone. The excess is in replicas, per group, kind and slot.
 */
export function keepMajority(context: CheckContext): Violation[] {
  return context.options.keepMajority ? gatherings(context).map(({ violation }) => violation) : [];
}

/** What the rule refuses, whether or not it is in force. */
export function gatherings({ indexed, replay }: CheckContext): { group: string; violation: Violation }[] {
  const { replicated = [], workloads, pods } = indexed;
  if (replicated.length === 0) return [];
  const kinds = Object.entries({ node: pods.domains.eachNode(), zone: pods.domains.zones() });
  const tallies = new Tallies(indexed);
  const limits = replicated.flatMap(({ name, members }) => {
    const counts = [...members].flatMap((workload) => workloads[workload].counts);
    const size = counts.reduce((sum, { count }) => sum + count, 0);
    return kinds.map(([kind, map]) => {
      const tally = tallies.of(members, map);
      const fullest = counts.reduce((most, { node }) => Math.max(most, tally.after(map.of[node])), 0);
      return { name, kind, size, tally, limit: Math.max(fullest, Math.ceil(size / 2) - 1) };
    });
  });
  return tallies.walk(replay, (entered, carried, slot) =>
    limits
      .filter(({ tally }) => entered.has(tally))
      .flatMap(({ name, kind, size, tally, limit }) => {
        const held = carried
          .filter(({ workload, last }) => last && tally.counted.has(workload))
          .reduce((most, { to }) => Math.max(most, tally.after(tally.map.of[to])), 0);
        if (held <= limit) return [];
        const message = `one ${kind} gets ${held} of the ${size} members of ${name}, so its loss would leave no majority`;
        const subject = `${name} ${kind}s`;
        return {
          group: name,
          violation: { rule: 'keep-majority' as const, slot, subject, excess: `${held - limit}`, message },
        };
      }),
  );
}
