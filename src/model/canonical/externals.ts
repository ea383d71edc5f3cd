import { byName, sortedRecord } from '../snapshot/placement.ts';
import { refKey, type Snapshot } from '../snapshot.ts';

/** References written out, and everything sorted. */
export function canonicalExternals({ externals = [] }: Snapshot): Pick<Snapshot, 'externals'> {
  const normal = externals.map(({ name, locations, nodes }) => ({
    name: refKey(name),
    ...(locations && { locations: sortedRecord(Object.entries(locations)) }),
    ...(nodes && { nodes: [...new Set(nodes)].sort(byName) }),
  }));
  return normal.length > 0 ? { externals: normal.sort((a, b) => byName(a.name, b.name)) } : {};
}
