/** Tells a hostPath that holds a pod's data from one that other nodes have too. */

import type { NodeSelectorTerm } from '../../model/snapshot/node-scheduling.ts';
import { memoized } from '../../model/values/memoized.ts';
import type { Reason } from '../objects/pin-reasons.ts';
import type { ClusterPod, HostPath } from '../objects/pod.ts';

/** Certificates and the time zone, which every node's image has. */
const SYSTEM_FILES =
  /^\/(etc\/(ssl\/certs|ssl\/cert\.pem|pki\/tls\/certs|pki\/ca-trust|ca-certificates|localtime|timezone)|usr\/(local\/)?share\/ca-certificates|usr\/share\/zoneinfo)(\/|$)/;
/** A pod that talks to the container runtime may own containers on its node. */
const RUNTIMES = /docker|containerd|crio|cri-o|podman|k3s|k0s/;
/** The most nodes that one term excludes by name. */
const MAX_EXCLUDED = 50;

/** A DaemonSet that creates a folder under /run, which is in memory and holds sockets. */
interface Provider {
  readonly folder: string;
  readonly nodeSelector: ReadonlyMap<string, string>;
  readonly nodes: Set<string>;
}

export class HostPaths {
  readonly #providers = new Map<string, Provider>();
  readonly #nodes: readonly string[];
  /** The positions of the nodes without a provider, up to one more than a term may exclude. */
  readonly #lacking = memoized(({ nodes }: Provider): number[] =>
    [...this.#nodes.keys()].filter((node) => !nodes.has(this.#nodes[node])).slice(0, MAX_EXCLUDED + 1),
  );

  constructor(daemons: readonly ClusterPod[], nodes: Iterable<string>) {
    this.#nodes = [...nodes];
    for (const { namespace, controllers, hostPaths = [], demands, nodeName, isReady } of daemons)
      for (const { path, isCreated, isReadOnly } of hostPaths) {
        const folder = underRun(path);
        if (folder === undefined || !isCreated || isReadOnly || !isReady || nodeName === undefined) continue;
        const key = JSON.stringify([namespace, controllers[0]?.name, folder]);
        const provider = this.#providers.get(key) ?? {
          folder,
          nodeSelector: demands.nodeSelector,
          nodes: new Set(),
        };
        this.#providers.set(key, provider);
        provider.nodes.add(nodeName);
      }
  }

  /** Why the pod's host paths pin it, and which nodes have the sockets that it uses. */
  demandsOf({ hostPaths = [] }: ClusterPod, node: string): { reasons: Reason[]; terms?: NodeSelectorTerm[] } {
    const found = hostPaths
      .filter((each) => !isSystemFile(each))
      .map(({ path }) => this.#provider(path, node));
    const providers = found.filter((each) => each !== undefined);
    const selected = providers.flatMap(({ nodeSelector }) => [...nodeSelector]);
    const lacking = [...new Set(providers.flatMap(this.#lacking))]
      .sort((a, b) => a - b)
      .map((node) => this.#nodes[node]);
    if (providers.length < found.length || lacking.length > MAX_EXCLUDED)
      return { reasons: [{ code: 'local-volume' }] };
    if (selected.length + lacking.length === 0) return { reasons: [] };
    const term: NodeSelectorTerm = {
      matchExpressions: selected.map(([key, value]) => ({ key, operator: 'In', values: [value] })),
      matchFields: lacking.map((name) => ({ key: 'metadata.name', operator: 'NotIn', values: [name] })),
    };
    return { reasons: [], terms: [term] };
  }

  #provider(path: string, node: string): Provider | undefined {
    const wanted = underRun(path);
    return [...this.#providers.values()].find(
      ({ folder, nodes }) => wanted?.startsWith(folder) && nodes.has(node),
    );
  }
}

function isSystemFile({ path, isReadOnly }: HostPath): boolean {
  return isReadOnly && SYSTEM_FILES.test(path) && !path.includes('..');
}

/** The path below /run, with a closing slash. /var/run links there. */
function underRun(path: string): string | undefined {
  const rest = /^(?:\/var)?\/run\/([^/].*?)\/?$/.exec(path)?.[1];
  return rest === undefined || rest.includes('..') || RUNTIMES.test(rest) ? undefined : `${rest}/`;
}
