import { ReadError } from '../../input/read-error.ts';
import { type JsonRecord, recordAt } from '../../input/record.ts';
import { isProviderManaged } from './retention.ts';

/** Labels and annotations of nodes that name their cluster. */
const CLUSTER_NAMES = [
  'alpha.eksctl.io/cluster-name',
  'kubernetes.azure.com/cluster',
  'cluster.x-k8s.io/cluster-name',
];
/** Kinds that are seldom deleted and created again under their name. */
const LONG_LIVED = /^(Namespace|Node|Deployment|StatefulSet|DaemonSet) /;
/** This many of them with a second UID come from another cluster. */
const MAX_RECREATED = 5;

/** What a list or a folder holds. */
interface Part {
  readonly source: string;
  readonly kinds: Set<unknown>;
  /** Whether it has an object that was read before, and so belongs to the same cluster. */
  overlaps: boolean;
}

/** Refuses the objects of a second cluster, also where no Namespace `kube-system` tells the clusters apart. */
export class OneCluster {
  readonly #names = new Map<string, unknown>();
  readonly #lists: Part[] = [];
  readonly #folders = new Map<string, Part>();
  #recreated = 0;

  /** Starts a file, or a List within one. */
  begin(source: string): void {
    this.#lists.push({ source, kinds: new Set(), overlaps: false });
  }

  /** @param known the earlier object with this key @throws ReadError */
  see(key: string, object: JsonRecord, source: string, known?: { object: JsonRecord; source: string }): void {
    const { uid } = recordAt(object, 'metadata');
    const knownUid = recordAt(known?.object, 'metadata')['uid'];
    if (uid && knownUid && uid !== knownUid && LONG_LIVED.test(key))
      if (key === 'Namespace kube-system' || ++this.#recreated >= MAX_RECREATED)
        throw mixed(`${key} differs from the one in ${known?.source}`);
    if (object['kind'] === 'Node' && !isProviderManaged(object)) this.#seeName(key, object);
    if (!uid) return;
    const path = source.replace(/[^/\\]*$/, '');
    const folder = this.#folders.get(path) ?? { source: path || '.', kinds: new Set(), overlaps: false };
    this.#folders.set(path, folder);
    for (const part of [folder, ...this.#lists.slice(-1)]) {
      part.kinds.add(object['kind']);
      part.overlaps ||= uid === knownUid;
    }
  }

  #seeName(key: string, node: JsonRecord): void {
    const marks = { ...recordAt(node, 'metadata', 'annotations'), ...recordAt(node, 'metadata', 'labels') };
    for (const mark of CLUSTER_NAMES.filter((each) => marks[each])) {
      if ((this.#names.get(mark) ?? marks[mark]) !== marks[mark])
        throw mixed(`${key} has another ${mark} than the nodes before it`);
      this.#names.set(mark, marks[mark]);
    }
  }

  /** @throws ReadError if two lists or folders each have their own Nodes and Pods */
  end(): void {
    for (const parts of [this.#lists, [...this.#folders.values()]]) {
      const [first, ...others] = parts.filter(({ kinds }) => kinds.has('Node') && kinds.has('Pod'));
      const foreign = others.find(({ overlaps }) => !overlaps);
      if (foreign)
        throw mixed(
          `${first.source} and ${foreign.source} each have Nodes and Pods, and no object in common`,
        );
    }
  }
}

function mixed(sign: string): ReadError {
  return new ReadError(`${sign}: use a single dump of one cluster`);
}
