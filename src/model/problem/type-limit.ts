import { openedIn } from '../options/openable.ts';
import { newTypesOf } from '../options/types-per-group.ts';
import type { Options } from '../options.ts';
import type { Node } from '../snapshot.ts';

/** Rule types-per-group. Strategies ignore it: `src/solver/type-limit` closes nodes until they keep it. */
export interface TypeLimit {
  readonly most: number;
  /** The nodes of each new type, for the groups that are offered too many, [group][type]. */
  readonly groups: readonly (readonly (readonly number[])[])[];
  /** Set once the nodes of all further types are closed. */
  readonly isNarrowed?: true;
}

export function typeLimitOf(
  nodes: readonly Node[],
  { typesPerGroup: most, openable = [] }: Pick<Options, 'typesPerGroup' | 'openable'>,
): TypeLimit | undefined {
  if (most === undefined) return undefined;
  const [poolOf, types] = [openedIn(openable), newTypesOf(nodes, openable)];
  const limited = nodes.flatMap(({ name }, node) => {
    const type = types.get(poolOf(name)?.pool.name ?? '');
    return type ? { ...type, node } : [];
  });
  const groups = [...Map.groupBy(limited, ({ group }) => group).values()]
    .map((some) => [...Map.groupBy(some, ({ type }) => type).values()])
    .filter((byType) => byType.length > most)
    .map((byType) => byType.map((some) => some.map(({ node }) => node)));
  return groups.length > 0 ? { most, groups } : undefined;
}
