/**
 * Branching decisions, and the domain that they leave: which bins may be used, and where each mover may end. The
 * domain is narrowed by constraint propagation on capacity and latency.
 */
import type { Bins } from './bins.ts';
import type { Instance } from './instance-types.ts';
import { slackOf } from './slack.ts';

/** The kinds of decision [kind, a, b]. A group here is a set of bins, from `Bins.groups`. */
export const KEPT = 0; // bin a stays in use: its price is sunk
export const EMPTY = 1; // bin a hosts nothing in the end
export const AT_LEAST = 2; // of group a at least b bins are in use
export const AT_MOST = 3; // of group a at most b bins are in use
export const AT = 4; // mover a ends in bin b
export const NOT_AT = 5; // mover a does not end in bin b
export const IN = 6; // mover a ends in location b
export const NOT_IN = 7; // mover a does not end in location b
export const TOGETHER = 8; // movers a and b end in the same node
export const APART = 9; // movers a and b end in different nodes
export type Decision = readonly [kind: number, a: number, b: number];

/** The plans that a branch still allows. */
export interface Domain {
  readonly state: ('open' | 'kept' | 'empty')[];
  /** 1 where the mover may end, [mover * bins + bin]. */
  readonly allowed: Uint8Array;
  /** The fewest and the most nodes in use in each group of bins, [group]. */
  readonly least: Int32Array;
  readonly most: Int32Array;
  /** The representative of the movers that must share a node with this one, [mover]. */
  readonly first: Int32Array;
  /** Pairs of representatives that must end on different nodes. */
  readonly apart: readonly (readonly [number, number])[];
  /** An upper bound on the total capacity left over in the end, [resource]. */
  readonly slack: Float64Array;
}

/** The domain of a branch; undefined if propagation shows that it is empty. */
export function toDomain(instance: Instance, bins: Bins, decisions: readonly Decision[]): Domain | undefined {
  const count = bins.bins.length;
  const { movers } = instance;
  const first = representatives(movers, decisions);
  const apart = decisions
    .filter(([kind]) => kind === APART)
    .map(([, a, b]): readonly [number, number] => [first[a], first[b]]);
  if (apart.some(([a, b]) => a === b)) return undefined;
  const domain: Domain = {
    state: bins.bins.map(() => 'open'),
    allowed: bins.allowed.slice(),
    least: Int32Array.from(bins.groups, () => 0),
    most: Int32Array.from(bins.groups, (group) =>
      group.reduce((sum, b) => sum + bins.bins[b].nodes.length, 0),
    ),
    first,
    apart,
    slack: new Float64Array(instance.resources),
  };
  for (const decision of decisions) if (!decide(bins, domain, decision)) return undefined;
  for (let b = 0; b < count; b++) {
    if (domain.state[b] === 'empty') for (let i = 0; i < movers; i++) domain.allowed[i * count + b] = 0;
    for (let i = 0; i < movers; i++)
      if (!domain.allowed[i * count + b]) domain.allowed[first[i] * count + b] = 0;
    for (let i = 0; i < movers; i++) domain.allowed[i * count + b] &= domain.allowed[first[i] * count + b];
  }
  domain.slack.set(slackOf(instance, bins, domain));
  if (domain.slack.some((left) => left < 0)) return undefined;
  return propagateLatency(instance, bins, domain.allowed) ? domain : undefined;
}

function representatives(movers: number, decisions: readonly Decision[]): Int32Array {
  const first = Int32Array.from({ length: movers }, (_, i) => i);
  for (const [kind, a, b] of decisions) {
    if (kind !== TOGETHER) continue;
    const [low, high] = first[a] < first[b] ? [first[a], first[b]] : [first[b], first[a]];
    for (let i = 0; i < movers; i++) if (first[i] === high) first[i] = low;
  }
  return first;
}

/**
 * Applies one decision.
 * @returns false if it contradicts an earlier one
 */
function decide(bins: Bins, { state, allowed, least, most }: Domain, [kind, a, b]: Decision): boolean {
  const count = bins.bins.length;
  const keepOnly = (isKept: (bin: number) => boolean) => {
    for (let bin = 0; bin < count; bin++) if (!isKept(bin)) allowed[a * count + bin] = 0;
  };
  if (kind === KEPT) state[a] = 'kept';
  if (kind === EMPTY) state[a] = 'empty';
  if (kind === AT_LEAST) least[a] = Math.max(least[a], b);
  if (kind === AT_MOST) most[a] = Math.min(most[a], b);
  if (kind === NOT_AT) allowed[a * count + b] = 0;
  if (kind === IN) keepOnly((bin) => bins.bins[bin].location === b);
  if (kind === NOT_IN) keepOnly((bin) => bins.bins[bin].location !== b);
  if (kind === AT) {
    if (state[b] === 'empty') return false;
    keepOnly((bin) => bin === b);
    if (bins.bins[b].nodes.length === 1) state[b] = 'kept';
  }
  return true;
}

/** The sets of movers that must share a node, each sorted. */
export function togetherIn({ first }: Domain): number[][] {
  const sets = new Map<number, number[]>();
  for (const [i, head] of first.entries()) {
    const members = sets.get(head);
    if (members) members.push(i);
    else sets.set(head, [i]);
  }
  return [...sets.values()];
}

/** 1 where a mover has a bin left in a location, [mover * locations + location]. */
export function placesLeft({ movers, problem }: Instance, { bins }: Bins, allowed: Uint8Array): Uint8Array {
  const places = new Uint8Array(movers * problem.locations);
  for (let i = 0; i < movers; i++) {
    for (const [b, { location }] of bins.entries()) {
      if (allowed[i * bins.length + b]) places[i * problem.locations + location] = 1;
    }
  }
  return places;
}

/**
 * Arc consistency: removes a mover's locations that fit no remaining location of a partner.
 * @returns false if a mover has none left
 */
function propagateLatency(instance: Instance, bins: Bins, allowed: Uint8Array): boolean {
  const { movers, latency, problem } = instance;
  const { locations } = problem;
  const count = bins.bins.length;
  const places = placesLeft(instance, bins, allowed);
  let changed = true;
  const revise = (i: number, partner: number, isBad: (g: number, h: number) => boolean) => {
    for (let g = 0; g < locations; g++) {
      if (!places[i * locations + g] || supported(places, partner, locations, (h) => isBad(g, h))) continue;
      places[i * locations + g] = 0;
      for (let b = 0; b < count; b++) if (bins.bins[b].location === g) allowed[i * count + b] = 0;
      changed = true;
    }
  };
  while (changed) {
    changed = false;
    for (const { u, v, bad } of latency.conflicts) {
      revise(u, v, (g, h) => bad[g * locations + h] === 1);
      revise(v, u, (h, g) => bad[g * locations + h] === 1);
    }
  }
  for (let i = 0; i < movers; i++) {
    if (!places.subarray(i * locations, (i + 1) * locations).includes(1)) return false;
  }
  return true;
}

function supported(
  places: Uint8Array,
  item: number,
  locations: number,
  isBad: (g: number) => boolean,
): boolean {
  for (let h = 0; h < locations; h++) if (places[item * locations + h] && !isBad(h)) return true;
  return false;
}
