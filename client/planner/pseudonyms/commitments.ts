import { labelOf, parseInstanceType, regionOfLocation } from '../../../src/model/snapshot/instances.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Rename } from './fields.ts';

/**
 * Exempts the names that commitments match nodes by: instance types, `windows`, and the regions and zones that the
 * commitments state. These are the cloud's words, and their pseudonyms would change the bill.
 */
export function sparingCommitments({ commitments = [], nodes }: Snapshot, rename: Rename): Rename {
  if (commitments.length === 0) return rename;
  const words = new Set([
    'windows',
    ...nodes.map((node) => labelOf(node, 'instanceType')),
    ...commitments
      .flatMap(({ instanceType, region, zone }) => [instanceType, region, zone])
      .map((name) => name?.toLowerCase()),
  ]);
  const isSpared = (name: string): boolean =>
    words.has(name) || words.has(regionOfLocation(name)) || parseInstanceType(name).cloud !== undefined;
  return (kind, name) =>
    (kind === 'label' || kind === 'place') && isSpared(name.toLowerCase()) ? name : rename(kind, name);
}
