import type { CheckContext } from './check/context.ts';
import { CHECKS } from './check/index.ts';
import { type IndexedSnapshot, indexSnapshot } from './check/indexed-snapshot.ts';
import { marginalBill } from './check/marginal-bill.ts';
import { type Replay, replay } from './check/replay.ts';
import { formatMoney } from './decimal.ts';
import { inForce, targetNodes } from './options/in-force.ts';
import { type ResolvedOptions, resolveOptions } from './options.ts';
import type { Move, PlanClaim } from './plan.ts';
import type { PlanRequest } from './read-question.ts';
import { byName } from './replicas/placement.ts';
import type { Rule } from './violation.ts';

/**
 * How good each node is for a replica, in the scales of kube-scheduler: 0..100 of its framework (`MaxNodeScore`) and 0..10 of its
 * extenders (`MaxExtenderPriority`).
 */

/** A node that would take the replica once the plan is done. */
export interface ScoredNode {
  node: string;
  score: number;
  extenderScore: number;
  /** Money per hour that it costs more than the plan's node; absent where a price is unknown. */
  extraPerHour?: string;
}

export interface ReplicaScores {
  workload: string;
  replica: string;
  from: string;
  /** The plan's node. */
  to: string;
  /** The slot of its move. Absent if it stays. */
  slot?: number;
  /** Best first. */
  nodes: ScoredNode[];
  /** All others, by name, with the rules that a replica would break there. */
  excluded: { node: string; rules: Rule[] }[];
}

export interface PlaceScores {
  /** In the order in which they move, then those that stay. */
  replicas: ReplicaScores[];
  /** The number of replicas left out because of the limit on scored pairs. */
  unscored: number;
}

/** The limit on scored pairs of replica and node. */
export const MAX_PLACES = 20_000;

/** Rules about the moves, the whole plan or its claims. They say nothing about one replica's final node. */
const IGNORED_RULES: ReadonlySet<Rule> = new Set<Rule>([
  // For a single arrival, `transient-capacity` already covers this.
  'node-capacity',
  ...(['moved', 'slot-used', 'one-move', 'contiguous', 'surge'] as const),
  ...(['nodes-per-slot', 'replicas-per-slot', 'workload-per-slot', 'disruption-budget'] as const),
  ...(['resource-quota', 'max-moves', 'max-downtime', 'minimum-saving', 'claims', 'saving-curve'] as const),
  'reserve',
]);

interface Subject {
  workload: string;
  replica: string;
  from: string;
  to: string;
  slot?: number;
}

/**
 * Scores every node for replicas of a plan, as if all others were where the plan leaves them.
 * @param workloads `namespace/name` of those whose replicas are scored, also when they stay; undefined: all replicas that move
 */
export function scorePlaces(
  { snapshot, options }: PlanRequest,
  plan: Pick<PlanClaim, 'slots'>,
  workloads?: readonly string[],
): PlaceScores {
  const resolved = resolveOptions(snapshot, options);
  const given = inForce(snapshot, resolved, targetNodes(plan));
  const indexed = indexSnapshot(given);
  const slots = plan.slots.map(({ moves }) => ({ moves }));
  const replayed = replay(indexed, { slots });
  const nodes = given.nodes.map(({ name }) => name).sort(byName);
  const all = subjectsOf(indexed, replayed, workloads && new Set(workloads));
  const [moving, staying] = [true, false].map((moves) =>
    all.filter(({ slot }) => (slot !== undefined) === moves),
  );
  const movers = moving.slice(0, Math.floor(MAX_PLACES / Math.max(1, nodes.length)));
  const left = MAX_PLACES - movers.length * nodes.length;
  const stayers = staying.slice(0, Math.floor(left / Math.max(1, nodes.length + replayed.length)));
  const subjects = [...movers, ...stayers];
  const tryOn = (some: readonly Subject[]) => brokenBy(indexed, resolved, slots, some, nodes);
  // A replica that stayed may request another amount after a trial move, so each needs its own replay.
  const broken = [...tryOn(movers), ...stayers.flatMap((one) => tryOn([one]))];
  const margin = marginalBill(indexed, resolved, replayed);
  const indexOf = (name: string): number => indexed.findNode(name) as number;
  const replicas = subjects.map((subject, i): ReplicaScores => {
    const costOn = margin(indexed.findWorkload(subject.workload) as number, indexOf(subject.to));
    const rulesAt = (node: string) => (node === subject.to ? undefined : broken[i]?.get(node));
    const places = nodes
      .filter((node) => !rulesAt(node))
      .map((node) => ({ node, cost: costOn(indexOf(node)) }));
    return {
      ...subject,
      nodes: ranked(places, subject.to),
      excluded: nodes.flatMap((node) => {
        const rules = rulesAt(node);
        return rules ? [{ node, rules }] : [];
      }),
    };
  });
  return { replicas, unscored: all.length - subjects.length };
}

function subjectsOf(
  indexed: IndexedSnapshot,
  replayed: Replay,
  workloads: ReadonlySet<string> | undefined,
): Subject[] {
  const idOf = ({ workload, replica }: Pick<Move, 'workload' | 'replica'>) => `${workload} ${replica}`;
  const moving = new Map<string, Subject>();
  for (const [index, { carried }] of replayed.entries()) {
    for (const { move, start, to } of carried) {
      const { workload, replica } = move;
      if (workloads && !workloads.has(workload)) continue;
      const [from, target] = [indexed.nodes[start].name, indexed.nodes[to].name];
      moving.set(idOf(move), { workload, replica, from, to: target, slot: index + 1 });
    }
  }
  const staying = [...(workloads ?? [])].sort(byName).flatMap((workload) => {
    const index = indexed.findWorkload(workload);
    if (index === undefined) return [];
    return [...indexed.replicas(index)]
      .map(([replica, { node }]) => ({ workload, replica, node: indexed.nodes[node].name }))
      .filter((each) => !moving.has(idOf(each)))
      .map(({ node, ...each }): Subject => ({ ...each, from: node, to: node }));
  });
  return [...moving.values(), ...staying];
}

/**
 * The rules that each replica would break on each node. One replay tests them all, with trial moves after the
 * plan's slots.
 * @returns violations by subject and node; a valid node is absent
 */
function brokenBy(
  indexed: IndexedSnapshot,
  resolved: ResolvedOptions,
  slots: PlanClaim['slots'],
  subjects: readonly Subject[],
  nodes: readonly string[],
): Map<string, Rule[]>[] {
  const all = [...slots];
  for (const { workload, replica, to: home } of subjects) {
    // A recreate move does not count the original beside its replacement.
    const move = { workload, replica, mode: 'recreate' as const };
    for (const node of nodes)
      all.push(
        { moves: [{ ...move, from: home, to: node }] },
        { moves: [{ ...move, from: node, to: home }] },
      );
  }
  const plan = { slots: all };
  const notAsked = () => {
    throw new TypeError('rules of places ask for no other plan');
  };
  const context: CheckContext = {
    deployment: indexed,
    // Check each trial placement, since any of them could be final.
    options: { ...resolved, latencyIn: 'slots' },
    plan,
    replay: replay(indexed, plan),
    snapshotDigest: undefined,
    recomputed: notAsked,
    violationsOf: notAsked,
  };
  const broken = subjects.map(() => new Map<string, Rule[]>());
  for (const [name, check] of Object.entries(CHECKS) as [Rule, (typeof CHECKS)[Rule]][]) {
    if (IGNORED_RULES.has(name)) continue;
    const rule = name === 'transient-capacity' ? 'node-capacity' : name;
    for (const slot of new Set(check(context).map((violation) => violation.slot))) {
      const place = (slot - slots.length - 1) / 2;
      const rules = broken[Math.floor(place / nodes.length)];
      const node = nodes[place % nodes.length];
      if (rules && node !== undefined) rules.set(node, [...(rules.get(node) ?? []), rule]);
    }
  }
  return broken;
}

/**
 * Ranks the plan's node first, then the others by cost: 99 for the cheapest, down to 1 for the most expensive and
 * for unknown prices.
 */
function ranked(places: { node: string; cost: bigint | undefined }[], home: string): ScoredNode[] {
  const costs = places.flatMap(({ cost }) => (cost === undefined ? [] : [cost])).sort(byCost);
  const [least = 0n, most = least] = [costs[0], costs.at(-1)];
  const own = places.find(({ node }) => node === home)?.cost;
  const scaled = (cost: bigint | undefined, top: bigint) => {
    if (cost === undefined) return 1;
    return most === least ? Number(top) : 1 + Number(((top - 1n) * (most - cost)) / (most - least));
  };
  const scored = places.map(({ node, cost }) => ({
    node,
    cost,
    score: node === home ? 100 : scaled(cost, 99n),
    extenderScore: node === home ? 10 : scaled(cost, 9n),
    ...(cost !== undefined && own !== undefined && { extraPerHour: formatMoney(cost - own) }),
  }));
  return scored
    .sort((a, b) => b.score - a.score || byCost(a.cost, b.cost) || byName(a.node, b.node))
    .map(({ cost: _, ...node }) => node);
}

/** Unknown costs come last. */
function byCost(a: bigint | undefined, b: bigint | undefined): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  return a < b ? -1 : Number(a > b);
}
