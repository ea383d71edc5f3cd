import { byName } from '../../model/replicas/placement.ts';
import type { NodeSelectorTerm } from '../../model/scheduling/node-scheduling.ts';
import { both, type NodeDemands } from '../scheduling/node-demands.ts';
import type { Warnings } from '../warnings.ts';
import { GpuModels } from './gpu-models.ts';
import type { ClusterNode } from './node.ts';

const LABELS = ['kubernetes.io/arch', 'kubernetes.io/os'] as const;

/**
 * The scheduler ignores whether an image runs on a node's architecture and OS. So in a mixed cluster, replicas
 * move only to platforms where their owner already runs, unless they select a platform themselves.
 */
export class Platforms {
  readonly #nodes: ReadonlyMap<string, ClusterNode>;
  readonly nodes: ClusterNode[];
  readonly gpuModels: GpuModels;
  /** Labels in which nodes differ. */
  readonly #mixed: readonly string[];

  constructor(nodes: ReadonlyMap<string, ClusterNode>, warnings: Warnings) {
    this.#nodes = nodes;
    const all = [...nodes.values()];
    this.nodes = all;
    this.gpuModels = new GpuModels(all);
    this.#mixed = LABELS.filter((label) => new Set(all.map(({ labels }) => labels.get(label))).size > 1);
    for (const label of this.#mixed)
      for (const { name, labels } of all)
        if (!labels.has(label)) warnings.add('no-architecture', label, name);
  }

  isUnknownOn(node: ClusterNode): boolean {
    return this.#mixed.some((label) => !node.labels.has(label));
  }

  /** @param hosts names of the nodes where the owner has replicas */
  demands({ nodeSelector, terms }: NodeDemands, hosts: Iterable<string>): NodeDemands['terms'] {
    const names = [...hosts];
    return this.#mixed.reduce((sum: NodeDemands['terms'], label) => {
      const isSaid = nodeSelector.has(label) || (terms?.every((term) => mentions(term, label)) ?? false);
      if (isSaid) return sum;
      const values = new Set(names.flatMap((name) => this.#nodes.get(name)?.labels.get(label) ?? []));
      if (values.size === 0) return sum;
      return both(sum, [
        { matchExpressions: [{ key: label, operator: 'In', values: [...values].sort(byName) }] },
      ]);
    }, terms);
  }
}

function mentions({ matchExpressions = [] }: NodeSelectorTerm, label: string): boolean {
  return matchExpressions.some(({ key }) => key === label);
}
