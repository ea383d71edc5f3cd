import { ReadError } from '../../input/read-error.ts';
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { parseYaml } from '../../input/yaml.ts';
import type { Pool } from '../../model/options/pools.ts';
import { byName } from '../../model/replicas/placement.ts';
import type { ClusterNode } from '../nodes/node.ts';
import { LABELS } from '../pins/annotations.ts';
import { commonLabels, GROUP_LABELS, NODE_POOL } from './templates.ts';

interface Group {
  readonly name: string;
  readonly minimum: number;
}

/** Minimum sizes from Cluster Autoscaler's status ConfigMap and from Karpenter's static NodePools. */
export function groupMinimums(
  objects: readonly JsonRecord[],
  nodes: readonly ClusterNode[],
  warn: (text: string) => void,
): Pool[] {
  const sized = objects
    .flatMap((object): (Group & { selector: Pool['selector'] | undefined })[] => {
      const name = String(recordAt(object, 'metadata')['name']);
      if (object['kind'] === 'NodePool')
        return [
          { name, minimum: Number(recordAt(object, 'spec')['replicas']), selector: { [NODE_POOL]: name } },
        ];
      return autoscalerGroups(String(recordAt(object, 'data')['status']), warn).map((group) => ({
        ...group,
        selector: selectorOf(group.name, nodes),
      }));
    })
    .filter(({ minimum }) => Number.isInteger(minimum) && minimum > 0);
  for (const { name, minimum, selector } of sized)
    if (!selector)
      warn(
        `Node group ${name} has a minimum of ${minimum}, but no label identifies its nodes. Use --pool LABEL=VALUE:${minimum}.`,
      );
  return [...Map.groupBy(sized, ({ selector }) => JSON.stringify(selector ?? null))]
    .sort(([a], [b]) => byName(a, b))
    .flatMap(([, groups], i) => {
      const [{ selector }] = groups;
      if (!selector) return [];
      const size = nodes.filter(({ labels }) =>
        Object.entries(selector).every(([key, value]) => labels.get(key) === value),
      ).length;
      return [
        {
          name: `node-group-${i + 1}`,
          selector,
          minimum: Math.min(
            size,
            groups.reduce((sum, { minimum }) => sum + minimum, 0),
          ),
        },
      ];
    });
}

/** The status is YAML in current versions, and plain text in older ones. */
function autoscalerGroups(status: string, warn: (text: string) => void): Group[] {
  if (!/^nodeGroups:/m.test(status))
    return Array.from(status.matchAll(/Name: +(\S+)\s+Health:.*minSize=(\d+)/g), ([, name, minimum]) => ({
      name,
      minimum: Number(minimum),
    }));
  try {
    return recordsIn(recordAt(parseYaml(status)[0])['nodeGroups']).map((group) => ({
      name: String(group['name']),
      minimum: Number(recordAt(group, 'health')['minSize']),
    }));
  } catch (error) {
    if (!(error instanceof ReadError)) throw error;
    warn(`Node group minimums are unknown: cluster-autoscaler-status, ${error.message}`);
    return [];
  }
}

/** The status has the cloud's name for a group, and does not list its nodes. */
function selectorOf(group: string, nodes: readonly ClusterNode[]): Pool['selector'] | undefined {
  // GKE and AKS name nodes after their group. GKE has one group per zone.
  const prefix = group.replace(/.*\//, '').replace(/grp$/, '');
  const named = /(-grp|-vmss)$/.test(group) ? nodes.filter(({ name }) => name.startsWith(prefix)) : [];
  const common = commonLabels(named);
  const label = common.find(([key]) => GROUP_LABELS.includes(key));
  if (label)
    return Object.fromEntries([
      label,
      ...common.filter(([key]) => key === LABELS.zone[0] && group.endsWith('-grp')),
    ]);
  // EKS and kOps put the label's value into the group's name.
  const words = (text: string): string => `-${text.replaceAll('.', '-')}-`;
  const [longest] = nodes
    .flatMap(({ labels }) => GROUP_LABELS.map((key) => [key, labels.get(key) ?? '']))
    .filter(([key, value]) => key !== NODE_POOL && value !== '' && words(prefix).includes(words(value)))
    .sort((a, b) => b[1].length - a[1].length);
  return longest && Object.fromEntries([longest]);
}
