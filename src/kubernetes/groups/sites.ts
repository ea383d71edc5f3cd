/** Where a group can start nodes, and which labels a new node has there. */

import { meets, requiredTerms, untolerated } from '../../model/scheduling/node-selection.ts';
import { podDemands } from '../../model/scheduling/pod-selection.ts';
import type { NodeSelectorRequirement } from '../../model/snapshot/node-scheduling.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { memoized } from '../../model/values/memoized.ts';
import { LABELS } from '../input/annotations.ts';
import { familyOf } from '../machines/names.ts';
import {
  derivedLabel,
  GPU_LABEL,
  type LabelValue,
  typeLabelPrefix,
  UNKNOWN,
} from '../machines/type-labels.ts';
import { archOf, type NodeTemplate, purchaseOption } from '../nodes/group-templates.ts';
import { type ClusterNode, locationOf } from '../objects/node.ts';
import { CAPACITY_TYPE, customLabelValues } from '../objects/node-pool.ts';
import type { InstanceType } from './instance-types.ts';

/** One zone, platform, purchase option and choice of custom labels. */
export interface Site extends Pick<ClusterNode, 'region' | 'zone' | 'os'> {
  readonly arch: string;
  readonly capacityType: 'on-demand' | 'spot';
  readonly location: string | undefined;
  readonly labels: ReadonlyMap<string, string>;
}

/** The labels of a node that does not exist yet. */
export type NewLabels = (key: string) => LabelValue;

const TOPOLOGY_LABEL = /^(topology|failure-domain)\.|^csi\..*\/(location|zone|region)$/;
const MAX_LABEL_CHOICES = 6;
/** Labels that tell the purchase option, with their values on spot and on other nodes. */
const PURCHASE_LABELS: Readonly<Record<string, readonly [string, string]>> = {
  [CAPACITY_TYPE]: ['spot', 'on-demand'],
  'eks.amazonaws.com/capacityType': ['SPOT', 'ON_DEMAND'],
  'cloud.google.com/gke-provisioning': ['spot', 'standard'],
};

/**
 * Only zones that the cluster already has, because a new one changes spread. Only its platforms too, unless Arm is asked for.
 * @param selected the strings that occur in the workloads' scheduling rules
 */
export function sitesOf(
  template: NodeTemplate,
  workers: readonly ClusterNode[],
  request: { readonly spot?: boolean | undefined; readonly arm?: boolean | undefined },
  selected: ReadonlySet<string>,
): Site[] {
  const { isKarpenter, members, requirements } = template;
  const nodes = isKarpenter ? workers : members;
  const capacityTypes = new Set(isKarpenter ? (['on-demand'] as const) : members.map(purchaseOption));
  if (request.spot || requirements.some(({ key }) => key === CAPACITY_TYPE)) capacityTypes.add('spot');
  const systems = new Set((members.length > 0 ? members : workers).map(({ os }) => os));
  const platforms = [...systems].flatMap((os) => {
    const architectures = new Set(nodes.filter((node) => node.os === os).map(archOf));
    if (request.arm && os === 'linux') architectures.add('arm64');
    return [...architectures].map((arch) => ({ os, arch }));
  });
  const choices = customLabelChoices(template, selected);
  return [...Map.groupBy(nodes, locationOf)].flatMap(([location, here]) => {
    const [{ region, zone }] = here;
    const topology = agreedLabels(
      here,
      (key) =>
        TOPOLOGY_LABEL.test(key) || (!isKarpenter && /zone/.test(key) && template.unknownKeys.has(key)),
    );
    return platforms.flatMap(({ os, arch }) =>
      [...capacityTypes].flatMap((capacityType) =>
        choices.map((custom): Site => {
          const purchase = Object.entries(PURCHASE_LABELS)
            .filter(([key]) => members[0]?.labels.has(key) || (isKarpenter && key === CAPACITY_TYPE))
            .map(([key, values]) => [key, values[capacityType === 'spot' ? 0 : 1]] as const);
          const platform = Object.entries({ arch, os }).flatMap(([name, value]) =>
            [`kubernetes.io/${name}`, `beta.kubernetes.io/${name}`].map((key) => [key, value] as const),
          );
          const labels = new Map([...topology, ...custom, ...purchase, ...platform]);
          return { region, zone, location, os, arch, capacityType, labels };
        }),
      ),
    );
  });
}

/** Labels on which all nodes that have them agree. */
function agreedLabels(nodes: readonly ClusterNode[], isWanted: (key: string) => boolean): [string, string][] {
  const values = new Map<string, string | null>();
  for (const { labels } of nodes)
    for (const [key, value] of labels) {
      const known = values.get(key);
      if (known === undefined) values.set(key, isWanted(key) ? value : null);
      else if (known !== value) values.set(key, null);
    }
  return [...values].flatMap(([key, value]) => (value === null ? [] : [[key, value]]));
}

/** One choice for each value of a required custom label that workloads tell apart. */
function customLabelChoices(template: NodeTemplate, selected: ReadonlySet<string>): [string, string][][] {
  const seen = (key: string): string[] => template.members.flatMap(({ labels }) => labels.get(key) ?? []);
  return [...customLabelValues(template, seen)].reduce<[string, string][][]>(
    (choices, [key, values]) => {
      const useful = values.filter((value, i) => i === 0 || (selected.has(key) && selected.has(value)));
      return choices
        .flatMap((choice) => useful.map((value): [string, string][] => [...choice, [key, value]]))
        .slice(0, MAX_LABEL_CHOICES);
    },
    [[]],
  );
}

/** The labels that a new node has by its instance type and group, in any site. */
export function typeLabels(
  type: InstanceType,
  template: NodeTemplate,
  gpuNodes: readonly ClusterNode[],
): NewLabels {
  const twins = type.running.filter((node) => template.members.includes(node));
  const agreed = (nodes: readonly ClusterNode[], key: string): string | undefined => {
    const values = new Set(nodes.map(({ labels }) => labels.get(key)));
    return values.size === 1 ? [...values][0] : undefined;
  };
  const resolve = (key: string): LabelValue => {
    if ((LABELS.instanceType as readonly string[]).includes(key)) return type.name;
    const stated = template.labels.get(key);
    if (stated !== undefined) return stated;
    const prefix = typeLabelPrefix(key);
    if (prefix === undefined)
      return type.labels.get(key) ?? (template.unknownKeys.has(key) ? UNKNOWN : undefined);
    return template.typePrefixes.has(prefix) ? (type.labels.get(key) ?? byType(key, prefix)) : undefined;
  };
  const byType = (key: string, prefix: string): LabelValue => {
    // Karpenter's labels depend on the type alone. Others also depend on the group's settings.
    const witnesses = /\/(instance|sku)-$/.test(prefix)
      ? type.running.filter(({ labels }) => labels.has(key))
      : twins;
    const seen = agreed(witnesses, key);
    if (seen !== undefined) return seen;
    if (GPU_LABEL.test(key)) return type.kind === 'gpu' ? byGpuFamily(key) : undefined;
    const derived = derivedLabel(key, prefix, type);
    return derived === UNKNOWN && twins.length > 0 && witnesses === twins ? undefined : derived;
  };
  const byGpuFamily = (key: string): LabelValue => {
    const family = gpuNodes.filter(({ instanceType = '' }) => familyOf(instanceType) === familyOf(type.name));
    return (/count/.test(key) ? undefined : agreed(family, key)) ?? UNKNOWN;
  };
  return memoized(resolve);
}

/** @returns undefined if the label is unknown */
export function verdict(requirement: NodeSelectorRequirement, labels: NewLabels): boolean | undefined {
  const value = labels(requirement.key);
  return value === UNKNOWN ? undefined : meets(requirement, value);
}

/** Whether all requirements of some alternative hold; undefined if that depends on an unknown label. */
export function verdictOfTerms(
  terms: readonly (readonly NodeSelectorRequirement[])[],
  labels: NewLabels,
): boolean | undefined {
  let result: boolean | undefined = false;
  for (const term of terms) {
    const verdicts = term.map((requirement) => verdict(requirement, labels));
    if (verdicts.includes(false)) continue;
    if (!verdicts.includes(undefined)) return true;
    result = undefined;
  }
  return result;
}

/** A node selector and node affinity as alternatives of requirements on labels. */
export function labelTerms(
  nodeSelector: Iterable<readonly [string, string]>,
  terms: readonly { matchExpressions?: NodeSelectorRequirement[] | undefined }[] = [{}],
): NodeSelectorRequirement[][] {
  const selector = Array.from(nodeSelector, ([key, value]) => ({
    key,
    operator: 'In' as const,
    values: [value],
  }));
  return terms.map(({ matchExpressions = [] }) => [...selector, ...matchExpressions]);
}

/** Label keys that must be known on a group's new nodes, because some workload takes their absence as a match. */
export function decisiveKeys({ workloads }: Snapshot, { taints }: NodeTemplate): string[] {
  const keys = workloads
    .filter(({ movable, tolerations = [] }) => movable !== false && !untolerated(taints, tolerations))
    .flatMap((workload) => [
      ...labelTerms([], requiredTerms(workload))
        .flat()
        .filter((requirement) => meets(requirement, undefined))
        .map(({ key }) => key),
      ...podDemands(workload).antiAffinityTerms.map(({ topologyKey }) => topologyKey),
    ]);
  return [...new Set(keys)];
}
