/** Validates the externals. */
import { LIMITS } from '../limits.ts';
import { refKey } from '../snapshot.ts';
import { type ErrorList, kindOf, show } from '../values/error-list.ts';
import { elements, field, keyOf, text, workloadsOf } from './readable.ts';

const externalsOf = (snapshot: unknown) => elements(snapshot, 'externals', LIMITS.externals);

/** The names that calls and paths may use. */
export function endsOf(snapshot: unknown): Set<string | undefined> {
  return new Set([...workloadsOf(snapshot).map(keyOf), ...externalsOf(snapshot).map(nameOf)]);
}

function nameOf(external: unknown): string | undefined {
  const name = text(external, 'name');
  return name && refKey(name);
}

export function externalRules(snapshot: unknown, errors: ErrorList): void {
  const externals = externalsOf(snapshot);
  const taken = new Set(externals.length > 0 ? workloadsOf(snapshot).map(keyOf) : []);
  for (const [e, external] of externals.entries()) {
    const key = nameOf(external);
    if (key && taken.has(key))
      errors.add(
        ['externals', e, 'name'],
        'duplicate-name',
        () => `a workload or another external is also named ${show(key)}`,
      );
    taken.add(key);
    const [locations, nodes] = [field(external, 'locations'), field(external, 'nodes')];
    const isNowhere = nodes === undefined && Object.keys(locations ?? {}).length === 0;
    if (kindOf(external) === 'object' && isNowhere)
      errors.add(
        ['externals', e],
        'required',
        () => 'give its shares in "locations", such as {"madrid": 2, "boston": 1}',
      );
  }
}
