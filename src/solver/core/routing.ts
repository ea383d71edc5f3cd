/** Where the connections of a call go. Local routes send them as kube-proxy does. */
import type { CallRoute } from '../../model/network/call-delay.ts';
import type { LocalRoute } from '../../model/network/routes.ts';
import type { LoadLimit, LocalLimit } from '../../model/problem/routing-form.ts';
import type { Problem } from '../../model/problem.ts';

/** Replicas by place, without zeros. The places are nodes, locations or zones. */
export type Counts = ReadonlyMap<number, number>;

/**
 * Visits the places that a caller sends to. Each gets `replicas / total` of its connections. Under `node-local`, nothing
 * leaves the caller's place, even if no replica answers there.
 * @param zoneOf the zone of each place. Default: every place is a zone.
 */
export function forEachShare(
  route: LocalRoute,
  caller: number,
  callees: Counts,
  zoneOf: Int32Array | undefined,
  visit: (place: number, replicas: number, total: number) => void,
): void {
  if (route === 'node-local' || ((route === 'same-node' || !zoneOf) && callees.has(caller))) {
    visit(caller, 1, 1);
    return;
  }
  let [near, all] = [0, 0];
  for (const [place, replicas] of callees) {
    all += replicas;
    if (zoneOf && zoneOf[place] === zoneOf[caller]) near += replicas;
  }
  for (const [place, replicas] of callees)
    if (near === 0 || zoneOf?.[place] === zoneOf?.[caller]) visit(place, replicas, near || all);
}

/** The locations to which a caller's requests go. Of several nearest ones, a request may take any. */
export function destinationsOf(
  problem: Problem,
  route: CallRoute,
  caller: number,
  callees: readonly number[],
  zoneOf = problem.routing?.zoneOfLocation,
): readonly number[] {
  if (route === 'all') return callees;
  if (route === 'nearest') {
    const delays = callees.map((callee) => delayBetween(problem, caller, callee));
    const least = Math.min(...delays);
    return callees.filter((_, i) => delays[i] === least);
  }
  const reached: number[] = [];
  forEachShare(route, caller, new Map(callees.map((place) => [place, 1])), zoneOf, (place) =>
    reached.push(place),
  );
  return reached;
}

/** The latency between two locations, in microseconds. It is infinite where it is unknown. */
export function delayBetween({ delay }: Problem, from: number, to: number): number {
  const microseconds = delay(from, to);
  return microseconds < 0 ? Number.POSITIVE_INFINITY : microseconds;
}

/**
 * The longest latency of any connection, which is infinite if one is unknown, and the callers beyond the limit.
 * @param callers by location, as are the callees
 */
export function latenessOf(
  problem: Problem,
  { route, limit }: LocalLimit,
  callers: Counts,
  callees: Counts,
): { worst: number; late: number } {
  let [worst, late] = [0, 0];
  for (const [g, count] of callers) {
    let own = 0;
    forEachShare(route, g, callees, problem.routing?.zoneOfLocation, (h) => {
      own = Math.max(own, delayBetween(problem, g, h));
    });
    worst = Math.max(worst, own);
    if (own > limit) late += count;
  }
  return { worst, late };
}

/** The share of the load on the busiest replica. */
export function busiestShare(
  { callee, route, callers }: LoadLimit,
  placed: (workload: number) => Counts,
  zoneOf?: Int32Array,
): number {
  const [sent, received] = [new Map<number, number>(), new Map<number, number>()];
  for (const { workload, share } of callers)
    for (const [place, count] of placed(workload)) sent.set(place, (sent.get(place) ?? 0) + count * share);
  const callees = placed(callee);
  for (const [from, load] of sent)
    forEachShare(route, from, callees, zoneOf, (place, replicas, total) =>
      received.set(place, (received.get(place) ?? 0) + (load * replicas) / total),
    );
  let most = 0;
  for (const [place, count] of callees) most = Math.max(most, (received.get(place) ?? 0) / count);
  return most;
}
