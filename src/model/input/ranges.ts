import { trafficScale } from '../bill/tariff.ts';
import { formatMoney, maxBigint, money } from '../decimal.ts';
import { communicationScale } from '../options/communication-scale.ts';
import { inForceWithCalls } from '../options/in-force.ts';
import { isCatalog, withOpenable } from '../options/openable.ts';
import { withoutPlaceholders } from '../options/placeholders.ts';
import { preferenceScale } from '../options/preference-scale.ts';
import { type Options, type ResolvedOptions, resolveOptions } from '../options.ts';
import { withPlaceLabels } from '../places/place-labels.ts';
import { commitmentScale, commitmentsOf } from '../problem/commitments.ts';
import { requestUnits } from '../problem/request-units.ts';
import { startOf } from '../problem/start.ts';
import { formatUnits } from '../quantity.ts';
import { peakedResources, peakOf } from '../replicas/peaks.ts';
import { countReplicas } from '../snapshot/placement.ts';
import type { PlacedReplica, Snapshot } from '../snapshot.ts';
import type { ErrorList, Path } from '../values/error-list.ts';
import { memoized } from '../values/memoized.ts';
import { type CostScale, MAX_EXACT, moneyScale, resourceScale, type Scale } from '../values/scale.ts';

/** Checks that sums of amounts stay exact in a double. An error points at the largest amount. */

/** Finds the index of a well-formed element in the original input. */
export type Index = (element: object) => number;

export function quantityRange(snapshot: Snapshot, indexOf: Index, errors: ErrorList): void {
  const running = snapshot.workloads
    .map((workload) => ({ workload, replicas: countReplicas(workload) }))
    .filter(({ replicas }) => replicas > 0);
  const apart = snapshot.workloads.flatMap((workload) =>
    Array.isArray(workload.replicas)
      ? workload.replicas.flatMap(({ requests }) => (requests ? [{ workload, requests, replicas: 1 }] : []))
      : [],
  );
  const resources = new Set(
    [...running.map(({ workload }) => workload), ...apart].flatMap(({ requests }) => Object.keys(requests)),
  );
  for (const resource of resources) {
    const requests = [
      ...running.map(({ workload, replicas }) => ({
        workload,
        replicas,
        units: requestUnits(workload, resource),
      })),
      ...apart.map((own) => ({ ...own, units: requestUnits(own, resource) })),
    ];
    const { unit, total } = resourceScale(requests);
    if (total <= MAX_EXACT) continue;
    const largest = requests.reduce((a, b) =>
      b.units * BigInt(b.replicas) > a.units * BigInt(a.replicas) ? b : a,
    );
    errors.add(['workloads', indexOf(largest.workload), 'requests', resource], 'quantity-range', () => {
      const step = formatUnits(resource, unit);
      return `total ${resource} requests exceed 2^52 units of ${step}, the limit for exact arithmetic; use rounder or smaller amounts`;
    });
  }
}

/** Checks that the limits, which quotas add up, stay within range. */
export function limitRange({ workloads }: Snapshot, indexOf: Index, errors: ErrorList): void {
  const resources = new Set(workloads.flatMap(({ limits = {} }) => Object.keys(limits)));
  for (const resource of resources) {
    const limited = workloads.map((workload) => ({
      workload,
      replicas: countReplicas(workload),
      units: requestUnits({ requests: workload.limits ?? {} }, resource),
    }));
    const { unit, total } = resourceScale(limited);
    if (total <= MAX_EXACT) continue;
    const { workload } = limited.reduce((a, b) =>
      b.units * BigInt(b.replicas) > a.units * BigInt(a.replicas) ? b : a,
    );
    errors.add(['workloads', indexOf(workload), 'limits', resource], 'quantity-range', () => {
      const step = formatUnits(resource, unit);
      return `total ${resource} limits exceed 2^52 units of ${step}, the limit for exact arithmetic; use rounder or smaller amounts`;
    });
  }
}

/** Checks that the sums of peaks stay within range. */
export function peakRange(snapshot: Snapshot, indexOf: Index, errors: ErrorList): void {
  for (const resource of peakedResources(snapshot.workloads)) {
    const peaks = snapshot.workloads.flatMap((workload) => {
      const replicas = countReplicas(workload);
      const list: readonly Pick<PlacedReplica, 'requests' | 'peak'>[] = Array.isArray(workload.replicas)
        ? workload.replicas
        : [{}];
      const requested = requestUnits(workload, resource);
      const seen = list.map((replica) => peakOf(workload, replica, resource));
      const arriving = seen.reduce(maxBigint, requested);
      const own = list.map(({ requests }, i) =>
        maxBigint(seen[i], requests ? requestUnits({ requests }, resource) : requested),
      );
      const apart = own.filter((units) => units !== arriving);
      return [
        { workload, units: arriving, replicas },
        ...apart.map((units) => ({ workload, units, replicas: replicas / list.length })),
      ];
    });
    const { unit, total } = resourceScale(peaks);
    if (total <= MAX_EXACT) continue;
    const largest = peaks.reduce((a, b) =>
      b.units * BigInt(b.replicas) > a.units * BigInt(a.replicas) ? b : a,
    );
    errors.add(['workloads', indexOf(largest.workload)], 'quantity-range', () => {
      const step = formatUnits(resource, unit);
      return `total observed ${resource} peaks exceed 2^52 units of ${step}, the limit for exact arithmetic; use rounder or smaller amounts`;
    });
  }
}

/**
 * @param errors with paths from the root of the request, because the options may be at fault
 * @param toRepair the snapshot in which the solver will count the faults to repair. Null if other errors prevent that.
 */
export function moneyRange(
  snapshot: Snapshot,
  options: Options,
  indexOf: Index,
  errors: ErrorList,
  toRepair: Snapshot | null = snapshot,
): void {
  const resolved = resolveOptions(snapshot, options);
  const { objective, maxMoves, maxSlots, drain, repair } = resolved;
  const alpha = objective.kind === 'weighted' ? money(objective.alpha) : 0n;
  const opened = withOpenable(snapshot, resolved.openable);
  const priceOf = memoized(money);
  const priced = opened.nodes.flatMap((node) =>
    node.pricePerHour === undefined ? [] : [{ node, price: priceOf(node.pricePerHour) }],
  );
  const prices = priced.map(({ price }) => price);
  if (resolved.openable && isCatalog(resolved.openable))
    for (const { pricePerHour, count } of resolved.openable)
      prices.push(money(pricePerHour) * BigInt(Math.min(count, maxMoves)));
  const start =
    repair && toRepair
      ? startOf(withPlaceLabels(withoutPlaceholders(toRepair, resolved.ignorePriorityBelow)), resolved)
      : undefined;
  const demands = (drain?.nodes.length ?? 0) + (start?.broken ?? 0);
  const preferences = preferenceScale(opened, resolved);
  const scaleWith = (...others: CostScale[]) =>
    moneyScale(prices, alpha, maxMoves + maxSlots, demands, [preferences, ...others]);
  const { unit, total } = scaleWith();
  if (total <= MAX_EXACT) {
    furtherTermsRange(snapshot, resolved, scaleWith, errors);
    return;
  }
  const disruption = alpha * BigInt(maxMoves + maxSlots);
  const largest = priced.reduce((a, b) => (b.price > a.price ? b : a), { node: {}, price: -1n });
  const given = options.objective?.kind === 'weighted' && options.objective.alpha !== undefined;
  const unkept = preferences.price * preferences.weight;
  const path =
    unkept > largest.price && unkept > disruption
      ? ['options', 'preferencePrice']
      : given && disruption > largest.price
        ? ['options', 'objective', 'alpha']
        : indexOf(largest.node) < 0
          ? ['options', 'openable']
          : ['snapshot', 'nodes', indexOf(largest.node), 'pricePerHour'];
  errors.add(path, 'money-range', () => {
    const step = formatMoney(unit);
    const times = demands > 0 ? `, counted ${demands + 1} times because drain or repair takes priority,` : '';
    const sums = unkept > 0n ? 'prices, preferences and' : 'prices and';
    return `the sum of ${sums} α × (moves + slots)${times} exceeds 2^53 units of ${step}, the limit for exact arithmetic; use amounts with fewer decimals`;
  });
}

/** Reports the first cost beside nodes, moves and preferences that exceeds the range. */
function furtherTermsRange(
  snapshot: Snapshot,
  resolved: ResolvedOptions,
  scaleWith: (...others: CostScale[]) => Scale,
  errors: ErrorList,
): void {
  const inUse = inForceWithCalls(snapshot, resolved);
  const terms: [Path, string, CostScale][] = [
    [['snapshot', 'commitments'], 'the commitments are', commitmentScale(commitmentsOf(inUse, inUse.nodes))],
    [['snapshot', 'trafficPrices'], 'the traffic charges are', trafficScale(inUse)],
    [['options', 'communicationPrice'], 'the communication cost is', communicationScale(inUse, resolved)],
  ];
  for (const [i, [at, subject]] of terms.entries()) {
    const all = scaleWith(...terms.slice(0, i + 1).map(([, , scale]) => scale));
    if (all.total <= MAX_EXACT) continue;
    errors.add(
      at,
      'money-range',
      () =>
        `${subject} too large or too small relative to the other costs for exact arithmetic in units of ${formatMoney(all.unit)}`,
    );
    break;
  }
}
