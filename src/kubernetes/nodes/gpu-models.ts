import { distinct } from '../../model/scheduling/canonical-selection.ts';
import type { NodeSelectorRequirement, NodeSelectorTerm } from '../../model/snapshot/node-scheduling.ts';
import { byName } from '../../model/snapshot/placement.ts';
import type { Amounts } from '../input/amounts.ts';
import { LABELS } from '../input/annotations.ts';
import { familyOf } from '../machines/names.ts';
import type { ClusterNode } from '../objects/node.ts';
import type { NodeDemands } from '../objects/node-demands.ts';

const GPU_RESOURCE = /\/(gpu(\.shared)?|tpu|neuron(core|device)?)$/;
const MODEL_LABEL =
  /(^|\/)((gke-(tpu-)?)?accelerator|(instance|sku)-(gpu|accelerator)-name|gpu\.product(-name)?|gpu\.memory)$/;
/** Labels that show that a node offers only parts of a GPU. */
const SHARING_LABEL =
  /\/(gpu\.sharing-strategy|gke-gpu-sharing-strategy|gke-gpu-partition-size|mig\.config)$/;
const [TYPE] = LABELS.instanceType;

/** A request for one GPU says nothing about its memory or speed. So a pod stays on the model where it runs, unless it selects one. */
export class GpuModels {
  /** For each node with a GPU, what tells its model from the others. Empty where all have the same. */
  readonly #models = new Map<string, NodeSelectorTerm>();

  constructor(nodes: readonly ClusterNode[]) {
    const all = nodes.filter(({ allocatable }) => hasGpu(allocatable));
    const keys = [...new Set(all.flatMap(({ labels }) => [...labels.keys()]))]
      .filter((key) => MODEL_LABEL.test(key) || SHARING_LABEL.test(key))
      .filter((key) => new Set(all.map(({ labels }) => labels.get(key))).size > 1)
      .sort(byName);
    const families = Map.groupBy(new Set(all.flatMap(({ labels }) => labels.get(TYPE) ?? [])), familyOf);
    for (const { name, labels } of all) {
      const matchExpressions = keys.map((key): NodeSelectorRequirement => {
        const value = labels.get(key);
        return value === undefined
          ? { key, operator: 'DoesNotExist' }
          : { key, operator: 'In', values: [value] };
      });
      // Without a label for the model, the instance family stands for it.
      const family = families.get(familyOf(labels.get(TYPE) ?? ''));
      if (family && families.size > 1 && ![...labels.keys()].some((key) => MODEL_LABEL.test(key)))
        matchExpressions.push({ key: TYPE, operator: 'In', values: family.toSorted(byName) });
      if (matchExpressions.length > 0) this.#models.set(name, { matchExpressions });
    }
  }

  /** @param hosts names of the nodes where the pod's owner has replicas */
  termsFor(
    requests: Amounts,
    { nodeSelector, terms }: NodeDemands,
    hosts: Iterable<string>,
  ): NodeSelectorTerm[] | undefined {
    if (this.#models.size === 0 || !hasGpu(requests)) return undefined;
    const selectsModel = (key: string): boolean =>
      MODEL_LABEL.test(key) || /\/instance-(type|family|gpu-memory)$/.test(key);
    if ([...nodeSelector.keys()].some(selectsModel)) return undefined;
    if (terms?.every(({ matchExpressions = [] }) => matchExpressions.some(({ key }) => selectsModel(key))))
      return undefined;
    const models = distinct([...hosts].flatMap((name) => this.#models.get(name) ?? []));
    return models.length > 0 ? models : undefined;
  }
}

function hasGpu(amounts: Amounts): boolean {
  return [...amounts].some(([resource, amount]) => amount > 0n && GPU_RESOURCE.test(resource));
}
