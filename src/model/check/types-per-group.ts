import { openedIn } from '../options/openable.ts';
import type { Violation } from '../violation.ts';
import type { CheckContext } from './context.ts';
import { openedNodes } from './opened.ts';

/** Rule types-per-group: the new nodes of a group are of at most so many new types. Excess in types, for the whole plan. */
export function typesPerGroup({ indexed, options, plan, replay, newTypes }: CheckContext): Violation[] {
  const { typesPerGroup: most, openable = [] } = options;
  if (most === undefined) return [];
  const poolOf = openedIn(openable);
  const held = new Set([...(plan.room?.nodes ?? []), ...(plan.reserve?.nodes ?? [])].map(({ node }) => node));
  const used = openedNodes(indexed, openable, replay, held).flatMap(
    ({ node }) => newTypes?.get(poolOf(node)?.pool.name ?? '') ?? [],
  );
  return [...Map.groupBy(used, ({ group }) => group)].flatMap(([group, some]): Violation[] => {
    const { size } = new Set(some.map(({ type }) => type));
    if (size <= most) return [];
    const message = `${group ? `node group ${group}` : 'the cluster'} gets ${size} new instance types; the limit is ${most}`;
    const subject = group || 'typesPerGroup';
    return [{ rule: 'types-per-group', slot: 0, subject, excess: String(size - most), message }];
  });
}
