/** What a VerticalPodAutoscaler's webhook makes of a new pod. */
import type { PodSpec } from 'kubernetes-types/core/v1';
import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { minBigint } from '../../model/decimal.ts';
import { parseQuantity } from '../../model/quantity.ts';
import { type Amounts, NO_AMOUNTS } from '../input/amounts.ts';
import { resizesNewPods } from '../input/usage-objects.ts';
import { limitsOf, templateRequests } from '../objects/container-requests.ts';
import { claimed } from '../objects/node-pool.ts';
import type { ClusterPod } from '../objects/pod.ts';

export class VerticalAutoscalers {
  readonly #byTarget: ReadonlyMap<string, readonly JsonRecord[]>;

  constructor(autoscalers: readonly JsonRecord[]) {
    this.#byTarget = Map.groupBy(autoscalers, (each) => {
      const { kind, name } = recordAt(each, 'spec', 'targetRef');
      return `${kind} ${recordAt(each, 'metadata')['namespace'] ?? 'default'}/${name}`;
    });
  }

  /** The VPAs of a workload, in any mode. */
  of(namespace: string, { kind, name }: { kind: string; name: string }): readonly JsonRecord[] {
    return this.#byTarget.get(`${kind} ${namespace}/${name}`) ?? [];
  }
}

/** The amounts of a pod like this one, created under the VPA now. */
export function admittedBy(autoscaler: JsonRecord, pod: ClusterPod): { requests: Amounts; limits: Amounts } {
  const own = recordAt(pod.object.claimed.raw, 'spec');
  const resized = (list: string): JsonRecord[] =>
    recordsIn(own[list]).map((container) => ({
      ...container,
      resources: resourcesOf(autoscaler, container),
    }));
  const spec = claimed<PodSpec>(
    { ...own, containers: resized('containers'), initContainers: resized('initContainers') },
    '',
  );
  return { requests: templateRequests(spec, NO_AMOUNTS), limits: limitsOf(spec, NO_AMOUNTS) };
}

/** The `resources` of one container, created under the VPA now. */
export function resourcesOf(autoscaler: JsonRecord, container: JsonRecord): JsonRecord {
  const policy = policyFor(autoscaler, container['name']);
  const { containerRecommendations } = recordAt(autoscaler, 'status', 'recommendation');
  const target = recordAt(named(containerRecommendations, container['name']), 'target');
  const boost = recordAt(policy['startupBoost'] ?? recordAt(autoscaler, 'spec')['startupBoost'], 'cpu');
  const [requests, limits] = ['requests', 'limits'].map((key) => ({
    ...recordAt(container, 'resources', key),
  }));
  for (const resource of ['cpu', 'memory']) {
    const limit = amountOf(limits[resource]);
    const current = amountOf(requests[resource]) ?? limit;
    const base = (controls(autoscaler, policy, resource) ? amountOf(target[resource]) : undefined) ?? current;
    if (base === undefined) continue;
    const wanted = resource === 'cpu' ? boosted(base, boost) : base;
    // A limit that the VPA may not change caps the request. Any other keeps its ratio to the request.
    const isCapped = limit !== undefined && policy['controlledValues'] === 'RequestsOnly';
    requests[resource] = `${isCapped ? minBigint(wanted, limit) : wanted}n`;
    if (limit && current && !isCapped) limits[resource] = `${(limit * wanted) / current}n`;
  }
  return { requests, limits };
}

/** Whether the VPA sets this limit of this container in a new pod. */
export function controlsLimit(autoscaler: JsonRecord, container: string, resource: string): boolean {
  const policy = policyFor(autoscaler, container);
  return controls(autoscaler, policy, resource) && policy['controlledValues'] !== 'RequestsOnly';
}

function controls(
  autoscaler: JsonRecord,
  { mode, controlledResources }: JsonRecord,
  resource: string,
): boolean {
  const isOn = resizesNewPods(autoscaler) && mode !== 'Off' && mode !== false;
  return isOn && (!Array.isArray(controlledResources) || controlledResources.includes(resource));
}

function policyFor(autoscaler: JsonRecord, container: unknown): JsonRecord {
  const { containerPolicies } = recordAt(autoscaler, 'spec', 'resourcePolicy');
  return named(containerPolicies, container) ?? named(containerPolicies, '*') ?? {};
}

function named(list: unknown, container: unknown): JsonRecord | undefined {
  return recordsIn(list).find(({ containerName }) => containerName === container);
}

function boosted(cpu: bigint, { factor, quantity }: JsonRecord): bigint {
  return Number.isSafeInteger(factor) && Number(factor) > 1
    ? cpu * BigInt(Number(factor))
    : cpu + (amountOf(quantity) ?? 0n);
}

function amountOf(quantity: unknown): bigint | undefined {
  return parseQuantity(String(quantity)) ?? undefined;
}
