import { BORDER, ENTRY, isLocalMark, localMark } from '../../../src/model/scheduling/borders.ts';
import type {
  Affinity,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PreferredSchedulingTerm,
  Taint,
  Toleration,
} from '../../../src/model/snapshot/node-scheduling.ts';
import type {
  LabelSelector,
  PodAffinityTerm,
  TopologySpreadConstraint,
  WeightedPodAffinityTerm,
} from '../../../src/model/snapshot/pod-scheduling.ts';
import type { Rename } from './fields.ts';
import { fields, list, same } from './fields.ts';

/** A node without this label has its name as the value. */
const HOSTNAME = 'kubernetes.io/hostname';

export function labelOf(rename: Rename, key: string | undefined, value: string): string {
  if (value === BORDER || value === ENTRY) return value;
  // The mark's hash would let a server test guesses of the owner's name.
  if (isLocalMark(value)) return localMark('');
  return rename(key === HOSTNAME ? 'node' : 'label', value);
}

/** Label keys, such as `topology.kubernetes.io/zone`, are kept. Only values are replaced. */
export function labels(rename: Rename) {
  return (values: Record<string, string>) =>
    Object.fromEntries(Object.entries(values).map(([key, value]) => [key, labelOf(rename, key, value)]));
}

/** Copies a taint or toleration. Its key is kept, as for labels. */
export function keyed<T extends Taint | Toleration>(rename: Rename) {
  return (value: T): T =>
    value.value === undefined ? value : { ...value, value: labelOf(rename, value.key, value.value) };
}

export function nodeTerms(rename: Rename) {
  const requirement = (one: NodeSelectorRequirement): NodeSelectorRequirement => ({
    ...one,
    ...(one.values && { values: one.values.map((value) => labelOf(rename, one.key, value)) }),
  });
  const field = (one: NodeSelectorRequirement): NodeSelectorRequirement => ({
    ...one,
    ...(one.values && { values: one.values.map((name) => rename('node', name)) }),
  });
  return list(fields<NodeSelectorTerm>({ matchExpressions: list(requirement), matchFields: list(field) }));
}

export function affinity(rename: Rename) {
  const terms = nodeTerms(rename);
  const podTerm = podAffinityTerm(rename);
  const pods = fields<NonNullable<Affinity['podAffinity']>>({
    requiredDuringSchedulingIgnoredDuringExecution: list(podTerm),
    preferredDuringSchedulingIgnoredDuringExecution: list(
      fields<WeightedPodAffinityTerm>({ weight: same, podAffinityTerm: podTerm }),
    ),
  });
  return fields<Affinity>({
    nodeAffinity: fields<NonNullable<Affinity['nodeAffinity']>>({
      requiredDuringSchedulingIgnoredDuringExecution: fields({ nodeSelectorTerms: terms }),
      preferredDuringSchedulingIgnoredDuringExecution: list(
        fields<PreferredSchedulingTerm>({ weight: same, preference: (term) => terms([term])[0] }),
      ),
    }),
    podAffinity: pods,
    podAntiAffinity: pods,
  });
}

export function selector(rename: Rename) {
  return fields<LabelSelector>({
    matchLabels: labels(rename),
    matchExpressions: list((one) => ({
      ...one,
      ...(one.values && { values: one.values.map((value) => labelOf(rename, one.key, value)) }),
    })),
  });
}

function podAffinityTerm(rename: Rename) {
  return fields<PodAffinityTerm>({
    labelSelector: selector(rename),
    namespaces: list((name) => rename('namespace', name)),
    namespaceSelector: same,
    topologyKey: same,
  });
}

export function spread(rename: Rename) {
  return list(
    fields<TopologySpreadConstraint>({
      maxSkew: same,
      topologyKey: same,
      whenUnsatisfiable: same,
      labelSelector: selector(rename),
      minDomains: same,
      nodeAffinityPolicy: same,
      nodeTaintsPolicy: same,
    }),
  );
}
