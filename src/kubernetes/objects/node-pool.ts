/** The one reader of Karpenter's NodePools, for planning and for `apply`. */
import type { NodeSelectorTerm as Term } from 'kubernetes-types/core/v1';
import { ReadError } from '../../input/read-error.ts';
import { recordAt, recordsIn } from '../../input/record.ts';
import { meets } from '../../model/scheduling/node-selection.ts';
import {
  type NodeSelectorRequirement,
  TAINT_EFFECTS,
  type Taint,
} from '../../model/snapshot/node-scheduling.ts';
import { ErrorList } from '../../model/values/error-list.ts';
import { type Amounts, readAmounts } from '../input/amounts.ts';
import { Unvalidated } from '../input/unvalidated.ts';
import { readRequirement } from './node-demands.ts';

export const NODE_POOL = 'karpenter.sh/nodepool';
export const CAPACITY_TYPE = 'karpenter.sh/capacity-type';

/** Keys whose value the cloud provider sets. Karpenter itself labels a node for a requirement on any other key. */
const WELL_KNOWN =
  /^(karpenter\.[^/]+|(topology\.k8s\.aws|eks\.amazonaws\.com|kubernetes\.azure\.com|topology\.[^/]+)|((beta|node|failure-domain\.beta)\.)?kubernetes\.io)\//;

export interface NodePool {
  readonly name: string;
  /** The API group of its node class, which names the cloud provider. */
  readonly provider: string;
  /** With Karpenter's `Gte` and `Lte` translated to `Gt` and `Lt`. */
  readonly requirements: readonly NodeSelectorRequirement[];
  readonly labels: ReadonlyMap<string, string>;
  readonly taints: readonly Taint[];
  readonly limits: Amounts;
  /** Why it cannot launch any node. */
  readonly obstacle: string | undefined;
}

interface NodePoolSpec {
  limits?: Record<string, string | number>;
  template: {
    metadata?: { labels?: Record<string, string> };
    spec: { requirements?: Term['matchExpressions']; taints?: Taint[] };
  };
}

export function claimed<T>(value: unknown, title: string, errors = new ErrorList()): Unvalidated<T> {
  return new Unvalidated<T>(value, { title, errors, faulty: new Set() }, [], 'spec');
}

/** @throws ReadError */
export function readNodePool(pool: object): NodePool {
  const name = String(recordAt(pool, 'metadata')['name']);
  const title = `NodePool ${name}`;
  const errors = new ErrorList();
  const spec = claimed<NodePoolSpec>(recordAt(pool, 'spec'), title, errors);
  const template = recordAt(pool, 'spec', 'template', 'spec');
  const requirements = recordsIn(template['requirements']).flatMap((each) =>
    readRequirement(claimed(withExclusiveBound(each), title, errors)),
  );
  const taints = spec
    .at('template')
    .at('spec')
    .at('taints')
    .list()
    .map((taint): Taint => {
      const value = taint.at('value').text();
      const effect = TAINT_EFFECTS.find((known) => known === taint.at('effect').text()) ?? 'NoSchedule';
      return { key: taint.needed('key').text() ?? '', ...(value && { value }), effect };
    });
  const labels = new Map([...spec.at('template').at('metadata').at('labels').texts(), [NODE_POOL, name]]);
  const limits = readAmounts(spec.at('limits'));
  if (errors.total > 0) throw new ReadError(errors.found[0].message);
  const provider = String(recordAt(template, 'nodeClassRef')['group'] ?? '');
  return { name, provider, requirements, labels, taints, limits, obstacle: launchObstacle(pool) };
}

function withExclusiveBound(requirement: Record<string, unknown>): object {
  const { operator, values } = requirement;
  if (operator !== 'Gte' && operator !== 'Lte') return requirement;
  return {
    ...requirement,
    operator: operator.slice(0, 2),
    values: [String(Number(values) + (operator === 'Gte' ? -1 : 1))],
  };
}

function launchObstacle(pool: object): string | undefined {
  if (recordAt(pool, 'metadata')['deletionTimestamp']) return 'it is being deleted';
  // A static pool would remove a node to return to its size.
  if (recordAt(pool, 'spec')['replicas'] !== undefined) return 'it has a fixed number of nodes';
  const failing = recordsIn(recordAt(pool, 'status')['conditions']).find(
    ({ type, status }) =>
      (status === 'False' &&
        /^(Ready|NodeClassReady|ValidationSucceeded|NodeRegistrationHealthy)$/.test(`${type}`)) ||
      (status === 'Unknown' && type === 'Ready'),
  );
  return failing && `its condition ${failing['type']} is ${failing['status']}`;
}

/**
 * The values that a new node may get for each custom key that the pool requires. Karpenter marks a node without such a
 * label as drifted. An empty list means that the requirements contradict each other.
 * @param seen values to try first, such as those of running nodes
 */
export function customLabelValues(
  { requirements, labels }: Pick<NodePool, 'requirements' | 'labels'>,
  seen: (key: string) => readonly string[] = () => [],
): Map<string, string[]> {
  const custom = requirements.filter(({ key }) => !WELL_KNOWN.test(key) && !labels.has(key));
  return new Map(
    [...Map.groupBy(custom, ({ key }) => key)]
      .filter(([, all]) => !all.every((each) => meets(each, undefined)))
      .map(([key, all]) => {
        const named = all.flatMap(({ operator, values = [] }) =>
          operator === 'Gt' || operator === 'Lt'
            ? [`${Number(values[0]) + (operator === 'Gt' ? 1 : -1)}`]
            : values,
        );
        const candidates = new Set([...seen(key), ...named, 'restow']);
        return [key, [...candidates].filter((value) => all.every((each) => meets(each, value)))];
      }),
  );
}

/** Whether a disruption budget of zero forbids consolidation at all times. */
export function isFrozen(pool: object): boolean {
  return recordsIn(recordAt(pool, 'spec', 'disruption')['budgets']).some(
    ({ nodes, reasons, schedule, duration }) =>
      /^0+%?$/.test(`${nodes}`) &&
      (!Array.isArray(reasons) || reasons.length === 0 || reasons.includes('Underutilized')) &&
      (!schedule || Number(/^(\d+)h/.exec(`${duration}`)?.[1] ?? 0) >= hoursBetween(`${schedule}`)),
  );
}

/** The longest pause of a schedule that fires at least daily. */
function hoursBetween(schedule: string): number {
  if (schedule === '* * * * *') return 0;
  if (/^(@hourly|\S+ \* \* \* \*)$/.test(schedule)) return 1;
  return /^(@daily|@midnight|\S+ \S+ \* \* \*)$/.test(schedule) ? 24 : Number.POSITIVE_INFINITY;
}
