/**
 * Ruin and recreate for the places of pods with calls. A pod that is placed by itself can leave its peers
 * no node nearby, so each round takes some peers out together and places them around one location.
 */
import type { PendingPods } from '../../model/problem/room-form.ts';
import { byLevels } from '../core/order.ts';
import { Rng } from '../core/rng.ts';
import { type Gang, placeGangs } from './gangs.ts';
import type { Layout, Place } from './layout.ts';
import { isLess } from './ranking.ts';

export interface Regrouping {
  readonly gangs: readonly Gang[];
  /** What a pod on the node would add to the bill. */
  priceOf(node: number): number;
  /** What else speaks against each node for a pod: money, and then ties. */
  levelsOf?(pod: PendingPods): (node: number) => number[];
  /** The layout's value, to minimize level by level. */
  value(): number[];
  /** The search ends after this many rounds without a gain, or after this many work units. */
  readonly patience: number;
  readonly work: number;
}

/** Where a search goes on after it ran out of work. */
export interface RegroupState {
  readonly random: number;
  /** The rounds since the last gain. */
  readonly idle: number;
}

/**
 * Adds the best places that it finds to a layout that has none. They are no worse than `start`.
 * @returns undefined once its patience has ended
 */
export function regroup(
  layout: Layout,
  start: readonly Place[],
  search: Regrouping,
  before: RegroupState = { random: 0x85ebca6b, idle: 0 },
): RegroupState | undefined {
  const [mark, limit, random] = [layout.changes.length, layout.work + search.work, new Rng(before.random)];
  let { idle } = before;
  const pods = [...new Set(search.gangs.flat())];
  if (pods.length === 0) return undefined;
  const peers = peersOf(layout, pods, search.levelsOf !== undefined);
  for (const place of start) layout.apply(place);
  let best = { places: start, value: search.value() };
  for (; idle < search.patience && layout.work < limit; idle++) {
    layout.rollBack(mark);
    const ruined = ruin(pods, best.places, peers, random);
    const isWhole = random.below(4) > 0;
    const kept = best.places.filter(({ pod }) => !ruined.includes(pod) || !(isWhole || random.below(2)));
    recreate(layout, kept, ruined, search, random);
    const value = search.value();
    if (isLess(value, best.value)) idle = 0;
    if (!isLess(best.value, value)) best = { places: [...layout.places], value };
  }
  layout.rollBack(mark);
  for (const place of best.places) layout.apply(place);
  return idle < search.patience ? { random: random.state, idle } : undefined;
}

type Peers = ReadonlyMap<PendingPods, readonly PendingPods[]>;

function peersOf({ latency, calls }: Layout, pods: readonly PendingPods[], byCalls: boolean): Peers {
  const byTemplate = new Map(pods.map((pod) => [pod.template, pod]));
  const peers = (pod: PendingPods): PendingPods[] =>
    latency
      .of(pod.template)
      .flatMap(({ steps }) => steps.flatMap(({ pending }) => byTemplate.get(pending) ?? []));
  const byWorkload = new Map(pods.filter(({ isSurge }) => !isSurge).map((pod) => [pod.workload, pod]));
  const partners = ({ workload }: PendingPods): PendingPods[] =>
    calls.of(workload).flatMap(({ from, to }) => byWorkload.get(from === workload ? to : from) ?? []);
  return new Map(pods.map((pod) => [pod, [...peers(pod), ...(byCalls ? partners(pod) : [])]]));
}

/** A workload with some or all of its peers, the closest first, and then the workloads of a few nodes. */
function ruin(
  pods: readonly PendingPods[],
  places: readonly Place[],
  peers: Peers,
  random: Rng,
): PendingPods[] {
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)];
  const placed = Map.groupBy(places, ({ pod }) => pod);
  const waiting = pods.filter((pod) => (placed.get(pod)?.length ?? 0) < pod.count);
  const ruined = new Set([pick(waiting.length > 0 && random.below(4) > 0 ? waiting : pods)]);
  const size = pick([1, 4, pods.length]);
  for (const pod of ruined) for (const peer of peers.get(pod) ?? []) if (ruined.size < size) ruined.add(peer);
  const nodes = Array.from({ length: Math.min(places.length, random.below(4)) }, () => pick(places).node);
  for (const { pod, node } of places) if (nodes.includes(node)) ruined.add(pod);
  return [...ruined];
}

function recreate(
  layout: Layout,
  kept: readonly Place[],
  ruined: readonly PendingPods[],
  search: Regrouping,
  random: Rng,
): void {
  const { gangs } = search;
  const mark = layout.changes.length;
  for (const { pod, node } of kept) layout.place(pod, node);
  const placed = Map.groupBy(layout.places, ({ pod }) => pod);
  const lacking = gangs.map((gang) => gang.filter((pod) => !placed.get(pod)?.pop()));
  // The gangs come with the largest pods first, which packs best. The order of the ruin keeps peers together.
  const turns = new Map(random.below(2) ? ruined.map((pod, turn) => [pod, turn - ruined.length]) : []);
  const inTurn = (a: PendingPods, b: PendingPods): number =>
    b.priority - a.priority || (turns.get(a) ?? 0) - (turns.get(b) ?? 0);
  const ordered = lacking.filter(({ length }) => length > 0).map((gang) => gang.toSorted(inTurn));
  placeGangs(
    layout,
    ordered.sort(([a], [b]) => inTurn(a, b)),
    placer(layout, ruined[0], search, random),
  );
  const counts = Map.groupBy(layout.places, ({ pod }) => pod.gang);
  const isSplit = (gang: Gang): boolean =>
    gang[0].gang !== undefined && (counts.get(gang[0].gang) ?? gang).length < gang.length;
  if (gangs.some(isSplit)) layout.rollBack(mark);
}

/** Prefers paid nodes, then cheap ones. In most rounds, pods with calls first prefer nodes near one that `first` may use. */
function placer(
  layout: Layout,
  first: PendingPods,
  { priceOf, levelsOf }: Regrouping,
  random: Rng,
): (pod: PendingPods) => boolean {
  const { problem, latency } = layout;
  const nodes = [...problem.nodeNames.keys()];
  const usable = nodes.filter((node) => first.allowed[node]);
  const centre = problem.location[usable[random.below(usable.length)]];
  const limits = latency.of(first.template);
  const radius = [0, limits[0]?.microseconds ?? 0, Number.MAX_VALUE][random.below(3)];
  const distance = nodes.map((node) =>
    Math.min(Number.MAX_VALUE, Math.max(radius, latency.delay(centre, problem.location[node]))),
  );
  // Noise lets a larger or more expensive node come first.
  const spread = [1, 50, 800][random.below(3)];
  const noise = nodes.map(() => 100 + random.below(spread));
  return (pod) => {
    const pull = levelsOf ? 1 : Math.sign(latency.of(pod.template).length);
    const levelsOn = levelsOf?.(pod);
    const candidates = nodes
      .filter(
        (node) => pod.allowed[node] && layout.hasCapacity(pod.template, node) && !layout.isSurplus(node),
      )
      .map((node) => {
        const far = pull * distance[node];
        if (!levelsOn) return { node, levels: [far, (priceOf(node) + 1e-6) * noise[node]] };
        const [money, ...ties] = levelsOn(node);
        return { node, levels: [far, (priceOf(node) * noise[node]) / 100 + money, ...ties, noise[node]] };
      });
    layout.evaluations += 10 * candidates.length;
    return candidates
      .sort((a, b) => byLevels(a.levels, b.levels))
      .some(({ node }) => layout.place(pod, node));
  };
}
