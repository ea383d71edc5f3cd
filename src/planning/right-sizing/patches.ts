/** Request changes as the report lists them: one entry for each owner, with strategic merge patches for Git. */

import { type JsonRecord, recordAt, recordsIn } from '../../input/record.ts';
import { yamlText } from '../../input/yaml.ts';
import { formatMoney, MONEY_SCALE } from '../../model/decimal.ts';
import { resourceUnits } from '../../model/quantity.ts';
import type { Resize } from '../../model/snapshot/resizes.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { RESOURCES } from '../usage/readings.ts';
import { freedBy } from './fewest.ts';
import type { RequestChange } from './request-change.ts';
import { withResizes } from './resized.ts';

const CENT = 10n ** BigInt(MONEY_SCALE - 2);

/**
 * @param monthlySaving of all changes together. A node goes only through several changes, so each gets a
 * share by the capacity that it frees.
 * @returns the largest share first
 */
export function requestChanges(
  snapshot: Snapshot,
  resizes: readonly Resize[],
  monthlySaving?: bigint,
): RequestChange[] {
  const resized = withResizes(snapshot, resizes);
  const weights = new Map(
    RESOURCES.flatMap((resource) => {
      const freed = freedBy(snapshot, resized, resource);
      const capacity = snapshot.nodes.reduce(
        (sum, { allocatable }) => sum + Number(resourceUnits(resource, allocatable[resource] ?? 0)),
        1,
      );
      return resizes
        .filter((resize) => resize.resource === resource)
        .map((resize) => [resize, BigInt(Math.ceil((1e9 * freed(resize)) / capacity))] as const);
    }),
  );
  const weightOf = (some: readonly Resize[]): bigint =>
    some.reduce((sum, each) => sum + (weights.get(each) ?? 0n), 0n);
  const whole = weightOf(resizes) || 1n;
  return [...Map.groupBy(resizes, ({ kind, namespace, name }) => `${kind} ${namespace}/${name}`).values()]
    .sort((a, b) => Number(weightOf(b) - weightOf(a)))
    .map((own) => ({
      kind: own[0].kind,
      namespace: own[0].namespace,
      name: own[0].name,
      ...(monthlySaving !== undefined && {
        monthlySaving: formatMoney(((monthlySaving * weightOf(own)) / whole / CENT) * CENT),
      }),
      requests: own.flatMap(({ resource, containers }) =>
        containers.map(({ name, from, to, source }) => ({
          container: name,
          resource,
          from: `${from}`,
          to: `${to}`,
          source,
        })),
      ),
      targets: own.flatMap(({ resource, autoscaler }) =>
        autoscaler
          ? [{ autoscaler: autoscaler.name, resource, from: autoscaler.from, to: autoscaler.to }]
          : [],
      ),
      patch: [ownerPatch(own), ...autoscalerPatches(own)].map((patch) => `---\n${yamlText(patch)}`).join(''),
    }));
}

function ownerPatch(own: readonly Resize[]): JsonRecord {
  const [{ kind, namespace, name }] = own;
  const changes = own.flatMap(({ resource, containers }) =>
    containers.map((each) => ({ ...each, resource })),
  );
  const lists = Array.from(
    Map.groupBy(changes, ({ isSidecar }) => (isSidecar ? 'initContainers' : 'containers')),
    ([list, some]) => {
      // Kustomize moves the containers that a patch names to the front, so it names all that precede them too.
      const names = some
        .map(({ after = [], name: container }) => [...after, container])
        .sort((a, b) => b.length - a.length)
        .flat();
      const entries = Array.from(new Set(names), (container) => {
        const requests = some
          .filter((each) => each.name === container)
          .map(({ resource, to }) => [resource, `${to}`]);
        return {
          name: container,
          ...(requests.length > 0 && { resources: { requests: Object.fromEntries(requests) } }),
        };
      });
      return [list, entries];
    },
  );
  const spec = { template: { spec: Object.fromEntries(lists) } };
  return { apiVersion: 'apps/v1', kind, metadata: { name, namespace }, spec };
}

function autoscalerPatches(own: readonly Resize[]): JsonRecord[] {
  const changes = own.flatMap(({ autoscaler }) => autoscaler ?? []);
  return Array.from(
    Map.groupBy(changes, ({ name }) => name),
    ([name, same]) => {
      const metrics = recordsIn(JSON.parse(same[0].metrics));
      for (const { index, to } of same)
        for (const type of ['resource', 'containerResource'])
          recordAt(metrics[index], type, 'target')['averageUtilization'] = to;
      const metadata = { name, namespace: own[0].namespace };
      return { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata, spec: { metrics } };
    },
  );
}
