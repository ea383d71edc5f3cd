import type { CallRoute } from '../network/call-delay.ts';
import type { Misplacing } from '../scheduling/misplaced.ts';
import type { Topology } from './topologies.ts';

/**
 * The cost of calls in the objective, in money units per hour: the weight of their delay plus their traffic
 * charges.
 */
export interface Communication {
  /** The price for one pair of replicas of `traffic[call]`, with the caller in location g and the callee in h. */
  price(call: number, g: number, h: number): number;
  /** Positions in `traffic` of the calls that a workload is part of, [workload]. */
  readonly callsOf: readonly (readonly number[])[];
  /** An upper bound on the total. */
  readonly most: number;
  /** Charges that are not in `price`. They are never negative, so bounds may ignore them. */
  readonly routed?: RoutedCalls;
  /** Likewise not in `price`: the calls with a local route. `billed` and `delay` each have their own. */
  readonly local?: LocalPrices;
  /** Likewise not in `price`: the charges of rise-only calls. */
  readonly rises?: LocalPrices;
  /**
   * The traffic charges and the delay cost alone, if non-zero. The lexicographic objective puts them in different
   * levels.
   */
  readonly billed?: Communication;
  readonly delay?: Communication;
}

export interface LocalPrices {
  /** The price for one caller in location g, if all its traffic went to h. */
  price(call: number, g: number, h: number): number;
  /** A caller's mean price is rounded down to a multiple of this. */
  readonly step: number;
}

/** Traffic charges of calls with reach `nearest`, where each caller talks only to its nearest callee. */
export interface RoutedCalls {
  /** 1 for such a call, [call]. */
  readonly calls: Uint8Array;
  /** The price for one caller in location g whose nearest callee is in h. */
  price(call: number, g: number, h: number): number;
  /** Whether all traffic between locations has one price, and traffic within a location none. */
  readonly isFlat?: boolean;
  /** Whether a caller in g prefers h to another location. This is a strict total order. */
  isNearer(g: number, h: number, other: number): boolean;
}

/**
 * Something that the replicas of a workload prefer of others, where they end. With own(d) its replicas in domain d, and c(d) the copies of
 * the counted workloads there, less one where it is itself counted, it costs its price for each replica of
 *
 * - `near`: own(d) where c(d) < 1;
 * - `apart`: own(d) where c(d) ≥ 1;
 * - `spread`: all counted copies in d beyond maxSkew more than in the domain that has fewest.
 */
export interface PodPreference extends Topology {
  readonly form: 'near' | 'apart' | 'spread';
  readonly workload: number;
  /** Sorted. */
  readonly counted: readonly number[];
  /** Money units. */
  readonly price: number;
  readonly maxSkew: number;
}

/** The cost of missed preferences, in money units per hour. */
export interface Preferences {
  /**
   * The cost of one replica on a node, [class * nodes + node]: for preferred node affinity, `PreferNoSchedule`
   * taints, and missing topology keys of preferences.
   */
  readonly places: Float64Array;
  readonly pods: readonly PodPreference[];
  /** An upper bound on the total. */
  readonly most: number;
}

/** The faults that `repair` can fix. Each misplaced replica and each overfull cell is worth one `surcharge`. */
export interface Repair {
  /** Why replicas of the group could not arrive where they are, [group]. */
  readonly misplaced: readonly (Misplacing | undefined)[];
  /**
   * The cells [node * resources + resource] whose use exceeds allocatable, each with its allocatable, rounded
   * down.
   */
  readonly overfull: ReadonlyMap<number, number>;
  /** The total number of faults. */
  readonly most: number;
}

/** The stated latency limit of a call or path that is missed at the start. */
export interface MissedLimit {
  readonly workloads: readonly number[];
  /** Microseconds. */
  readonly limit: number;
  /** The route from each workload to the next. For a single call, `nearest` also relaxes a local route. */
  readonly hops: readonly CallRoute[];
  /** @param placed replicas by location, [workload] */
  isMissed(placed: readonly Map<number, number>[]): boolean;
}

/** The latency limits that `repair` is to meet. */
export interface LimitRepair {
  readonly limits: readonly MissedLimit[];
  /** Money units for each that stays missed. That exceeds all costs, and all of them together cost less than a `surcharge`. */
  readonly price: number;
}

/** For `rebalance`: the domains should differ by at most `maxSkew` replicas of the counted workloads. */
export interface EvenSpread extends Topology {
  /** Its level in the objective, from `FAULT`. */
  readonly fault: number;
  readonly counted: readonly number[];
  readonly maxSkew: number;
}
