import type { CallRoute } from '../network/call-delay.ts';
import type { Network } from './network.ts';
import { endpointsFor } from './routing.ts';

/** The latency of a path's chains. A chain is a sequence of locations that a request can take along the path. */
export interface Chains {
  /** The longest chain whose latencies are all known, in microseconds. 0 if there is none. */
  readonly longest: number;
  /** Whether some chain has an unknown latency. */
  readonly isUnknown: boolean;
  /** Whether a chain that did not exist before the plan has an unknown latency. */
  readonly isNewUnknown: boolean;
}

type Locations = ReadonlySet<number>;

/** The chains that end in one location. */
interface End {
  /** The longest with known latencies; −Infinity if there is none. */
  longest: number;
  /** The kinds of these chains, as bits. The index of a kind is the sum of `NEW` and `UNKNOWN`. */
  kinds: number;
}
const [NEW, UNKNOWN] = [1, 2];

/**
 * Evaluates all chains by dynamic programming along the path.
 * @param places the locations of each workload's replicas
 * @param starts the same before the plan
 * @param earlier the same before a slot, if requests may still go there
 */
export function worstChains(
  network: Network,
  hops: readonly CallRoute[],
  places: readonly Locations[],
  starts: readonly Locations[],
  earlier: readonly Locations[] = places,
): Chains {
  const first = earlier === places ? places[0] : places[0].union(earlier[0]);
  let ends = new Map(
    Array.from(first, (at): [number, End] => [at, { longest: 0, kinds: 1 << (starts[0].has(at) ? 0 : NEW) }]),
  );
  for (const [hop, route] of hops.entries()) {
    const next = new Map<number, End>();
    for (const [from, end] of ends) {
      const reached = (steps: readonly Locations[]): Locations =>
        reachedFrom(network, route, from, steps[hop + 1]);
      const old = reached(starts);
      for (const to of earlier === places ? reached(places) : reached(places).union(reached(earlier))) {
        next.set(to, extended(end, network.delay(from, to), old.has(to), next.get(to)));
      }
    }
    ends = next;
  }
  const all = [...ends.values()];
  const has = (kind: number): boolean => all.some(({ kinds }) => (kinds >> kind) & 1);
  return {
    longest: Math.max(0, ...all.map(({ longest }) => longest)),
    isUnknown: has(UNKNOWN) || has(NEW + UNKNOWN),
    isNewUnknown: has(NEW + UNKNOWN),
  };
}

/** Extends some chains by one hop, and joins them with the others that end there. */
function extended({ longest, kinds }: End, latency: number, isOld: boolean, others?: End): End {
  const end = others ?? { longest: Number.NEGATIVE_INFINITY, kinds: 0 };
  const gained = (isOld ? 0 : NEW) | (Number.isFinite(latency) ? 0 : UNKNOWN);
  for (let kind = 0; kind <= NEW + UNKNOWN; kind++)
    if ((kinds >> kind) & 1) end.kinds |= 1 << (kind | gained);
  if (Number.isFinite(latency)) end.longest = Math.max(end.longest, longest + latency);
  return end;
}

/** The locations to which a caller's requests go. Of several nearest ones, a request may take any. */
function reachedFrom(
  { delay, least, zones = [] }: Network,
  route: CallRoute,
  caller: number,
  callees: Locations,
): Locations {
  if (route === 'all') return callees;
  if (route === 'nearest') {
    const shortest = least(caller, callees);
    return new Set(callees.values().filter((callee) => delay(caller, callee) === shortest));
  }
  return new Set(
    endpointsFor(route, caller, new Map(callees.values().map((place) => [place, 1])), zones).keys(),
  );
}
