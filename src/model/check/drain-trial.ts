/**
 * Tries a drain as a scheduler would make it, with every other node kept. The result shows which default rules stand
 * in its way. It is no plan, and no proof that there is none.
 */
import { billedNodes } from '../options/node-choice.ts';
import { withoutPlaceholders } from '../options/placeholders.ts';
import { type Options, resolveOptions } from '../options.ts';
import type { Move } from '../plan.ts';
import { emptiableNodes } from '../replicas/placement.ts';
import { majorityLimit } from '../replicas/replicated-groups.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Rule, Violation } from '../violation.ts';
import { checkPlan } from './index.ts';
import { type IndexedSnapshot, indexSnapshot } from './indexed-snapshot.ts';
import { type NewPod, SimulatedScheduler } from './simulated-scheduler.ts';

export interface DrainTrial {
  /** The replicas that no other node takes. Nodes with a pinned replica are not tried. */
  readonly unplaced: readonly Pick<Move, 'workload' | 'replica' | 'from'>[];
  /** What the placement of the others breaks. */
  readonly violations: readonly Violation[];
}

interface Leaving extends NewPod {
  readonly replica: string;
  readonly from: number;
}

/** The trial has one slot, so only the rules about its outcome count. */
const OF_OUTCOME: readonly Rule[] = [
  'reserve',
  'keep-majority',
  'keep-spread',
  'replica-load',
  'pool-minimum',
  'headroom',
  'latency',
  'path-latency',
  'max-moves',
  'max-downtime',
];

export function tryDrain(given: Snapshot, { openable: _, ...chosen }: Options): DrainTrial {
  const snapshot = withoutPlaceholders(given, chosen.ignorePriorityBelow);
  const options = resolveOptions(snapshot, { ...chosen, keep: { nodes: billedNodes(snapshot) } });
  const drained = new Set(options.drain?.nodes);
  const sources = drained.intersection(emptiableNodes(snapshot, options));
  const indexed = indexSnapshot(snapshot);
  const { nodes, workloads } = indexed;
  const isSource = ({ node }: { node: number }): boolean => sources.has(nodes[node].name);
  const pods = workloads.flatMap(({ counts }, workload) =>
    [...(counts.some(isSource) ? indexed.replicas(workload) : [])]
      .filter(([, replica]) => isSource(replica))
      .map(([replica, { node, volumes }]): Leaving => ({ workload, replica, from: node, volumes })),
  );
  const staying = workloads.map((each) => ({
    ...each,
    counts: each.counts.filter((count) => !isSource(count)),
  }));
  const closed = drained.union(new Set(options.exclude.nodes));
  const scheduler = new SimulatedScheduler(
    { ...indexed, workloads: staying },
    [],
    (node) => nodes[node].billedWhenEmpty,
    closed,
  );
  const spread = new Spread(indexed, pods);
  const moves: Move[] = [];
  const unplaced: DrainTrial['unplaced'][number][] = [];
  for (const { pod, node } of scheduler.place(pods, (each, targets) => spread.candidates(each, targets))) {
    const { key: workload, mode } = workloads[pod.workload];
    const move = { workload, replica: pod.replica, from: nodes[pod.from].name };
    if (node === undefined) unplaced.push(move);
    else moves.push({ ...move, to: nodes[node].name, mode });
    spread.count(pod.workload, node ?? pod.from, 1);
  }
  const { violations } = checkPlan(snapshot, options, { slots: [{ moves }] });
  return { unplaced, violations: violations.filter(({ rule }) => OF_OUTCOME.includes(rule)) };
}

/** Orders the targets of each pod so that majorities stay apart, pods stay in their zones, and nodes take turns. */
class Spread {
  readonly #indexed: IndexedSnapshot;
  /** By workload: the members of its replicated groups in each node and zone. */
  readonly #tallies = new Map<number, { of: ArrayLike<number>; held: Map<number, number>; most: number }[]>();
  #turn = 0;

  constructor(indexed: IndexedSnapshot, leaving: readonly Leaving[]) {
    const { replicated = [], workloads, pods } = indexed;
    this.#indexed = indexed;
    for (const { members } of replicated)
      for (const { of } of [pods.domains.eachNode(), pods.domains.zones()]) {
        const held = new Map<number, number>();
        for (const { node, count } of [...members].flatMap((w) => workloads[w].counts))
          held.set(of[node], (held.get(of[node]) ?? 0) + count);
        const tally = { of, held, most: majorityLimit([...held.values()]) };
        for (const w of members) this.#tallies.set(w, [...(this.#tallies.get(w) ?? []), tally]);
      }
    for (const { workload, from } of leaving) this.count(workload, from, -1);
  }

  count(workload: number, node: number, by: number): void {
    for (const { of, held } of this.#tallies.get(workload) ?? [])
      held.set(of[node], (held.get(of[node]) ?? 0) + by);
  }

  *candidates({ workload, from }: Leaving, targets: readonly number[]): Generator<number> {
    const { nodes, workloads, pods } = this.#indexed;
    const zoneOf = pods.domains.zones().of;
    const tallies = this.#tallies.get(workload) ?? [];
    const rankOf = (node: number): number =>
      tallies.some(({ of, held, most }) => (held.get(of[node]) ?? 0) >= most)
        ? 2
        : Number(zoneOf[node] !== zoneOf[from]);
    const start = this.#turn++;
    for (const rank of [0, 1, 2])
      for (let i = 0; i < targets.length; i++) {
        const node = targets[(start + i) % targets.length];
        if (rankOf(node) === rank && (workloads[workload].spot || !nodes[node].isSpot)) yield node;
      }
  }
}
