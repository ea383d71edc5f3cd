/** Some instance types cannot attach some kinds of disks. The scheduler does not check this, and the pod then stays down. */
import { recordAt } from '../../input/record.ts';
import type { NodeSelectorTerm } from '../../model/snapshot/node-scheduling.ts';
import { byName } from '../../model/snapshot/placement.ts';
import { LABELS } from '../input/annotations.ts';
import { diskKindsOf } from '../machines/names.ts';
import type { ClusterNode } from '../objects/node.ts';

const GKE_LABEL = 'disk-type.gke.io/';
/** The classes that GKE and AKS install, for dumps without StorageClasses. */
const DEFAULT_CLASSES: ReadonlyMap<unknown, string> = new Map([
  ['standard-rwo', 'pd-balanced'],
  ['premium-rwo', 'pd-ssd'],
  ['managed-csi', 'standard'],
  ['managed-csi-premium', 'premium'],
  ['managed-premium', 'premium'],
]);

/** Undefined for a volume that is no Google or Azure disk. */
export function cloudOfDisk(volume: unknown): 'azure' | 'google' | undefined {
  const spec = recordAt(volume, 'spec');
  const { driver } = recordAt(spec, 'csi');
  if (driver === 'pd.csi.storage.gke.io' || 'gcePersistentDisk' in spec) return 'google';
  return driver === 'disk.csi.azure.com' || 'azureDisk' in spec ? 'azure' : undefined;
}

/** @returns undefined for a volume that is no Google or Azure disk, and `unknown` where nothing tells its kind */
export function diskKindOf(volume: unknown, storageClass: (name: string) => unknown): string | undefined {
  const spec = recordAt(volume, 'spec');
  const cloud = cloudOfDisk(volume);
  if (!cloud) return undefined;
  const found = storageClass(String(spec['storageClassName']));
  const [, stated] =
    [
      ...Object.entries(recordAt(spec, 'csi', 'volumeAttributes')),
      ...Object.entries(recordAt(found, 'parameters')),
    ].find(([key]) => /^(type|skuname|storageaccounttype)$/i.test(key)) ?? [];
  if (stated === undefined && found === undefined)
    return DEFAULT_CLASSES.get(spec['storageClassName']) ?? 'unknown';
  if (cloud === 'azure') return /premium|ultra/i.test(`${stated}`) ? 'premium' : 'standard';
  return stated === 'dynamic' ? 'unknown' : `${stated ?? 'pd-standard'}`.toLowerCase();
}

/** Where disks of each kind can be attached, among the running nodes. */
export class DiskSupport {
  readonly #nodes: ReadonlyMap<string, { node: ClusterNode; kinds: readonly string[] | undefined }>;
  readonly #terms = new Map<string, NodeSelectorTerm[] | undefined>();

  constructor(nodes: Iterable<ClusterNode>) {
    this.#nodes = new Map(
      Array.from(nodes, (node) => {
        const labelled = [...node.labels]
          .filter(([key, value]) => key.startsWith(GKE_LABEL) && value === 'true')
          .map(([key]) => key.slice(GKE_LABEL.length));
        return [node.name, { node, kinds: labelled.length > 0 ? labelled : diskKindsOf(node.instanceType) }];
      }),
    );
  }

  /**
   * The node affinity that keeps a disk off the nodes that cannot attach it; undefined if all can.
   * @param host the node that has the disk now. A disk of unknown kind may be any that the host attaches.
   */
  termsFor(kind: string, host: string | undefined): NodeSelectorTerm[] | undefined {
    const own = this.#nodes.get(host ?? '');
    const needed = kind === 'unknown' ? (own?.kinds ?? []) : [kind];
    const key = `${needed} ${own?.node.instanceType}`;
    if (!this.#terms.has(key)) this.#terms.set(key, this.#exclude(needed, own?.node.instanceType));
    return this.#terms.get(key);
  }

  #exclude(needed: readonly string[], hostType: string | undefined): NodeSelectorTerm[] | undefined {
    const unable = [...this.#nodes.values()]
      .filter(({ kinds }) => kinds && !needed.every((kind) => kinds.includes(kind)))
      .flatMap(({ node }) => node.instanceType ?? [])
      .filter((type) => type !== hostType);
    if (unable.length === 0) return undefined;
    const values = [...new Set(unable)].sort(byName);
    return [{ matchExpressions: LABELS.instanceType.map((key) => ({ key, operator: 'NotIn', values })) }];
  }
}
