import { expect, test } from 'vitest';
import { checkPlan } from '../../../src/model/check/index.ts';
import { resolveOptions } from '../../../src/model/options.ts';
import type { Move } from '../../../src/model/plan.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Rule } from '../../../src/model/violation.ts';
import { withKindRules } from '../../generate/kind-rules.ts';
import { withNodeRules } from '../../generate/node-rules.ts';
import { withPodRules } from '../../generate/pod-rules.ts';
import { type Random, random } from '../../generate/random.ts';
import { tinySnapshot } from '../../generate/tiny-snapshot.ts';
import { listReplicas, withZoneLabel } from './copies.ts';
import { isOnArrival } from './on-arrival.ts';
import { everyOrder, type OneMove } from './orders.ts';

const SLOTS = process.env['RESTOW_LONG'] ? 100_000 : 6_000;

/** Rules that are asked at each arrival, in whatever order. */
const ASKED: readonly Rule[] = [
  'transient-capacity',
  'node-ports',
  'node-affinity',
  'taint-toleration',
  'pod-affinity',
  'pod-anti-affinity',
  'topology-spread',
];

/**
 * Every second slot with rules about nodes, too, three of four with much room, so that other rules decide. Resources that are
 * released at once are not Kubernetes'.
 */
function drawn(seed: number): Snapshot {
  const { resources: _, ...tight } = tinySnapshot(seed);
  const roomy = tight.nodes.map((node) => ({ ...node, allocatable: { cpu: 50, memory: 50, gpu: 50 } }));
  const plain = seed % 4 === 0 ? tight : { ...tight, nodes: roomy };
  const snapshot = withPodRules(seed % 2 === 0 ? withNodeRules(plain, seed) : plain, seed);
  return seed % 3 === 0 ? withKindRules(snapshot, seed) : snapshot;
}

function drawnMoves(draw: Random, snapshot: Snapshot, count: number): OneMove[] {
  const places = snapshot.nodes.map(({ name }) => name);
  return draw
    .shuffled(listReplicas(snapshot))
    .slice(0, count)
    .map((replica) => {
      const { workload, name, origin: from, mode } = replica;
      const to = draw.pick(places.filter((place) => place !== from));
      return { replica, move: { workload, replica: name, from, to, mode } satisfies Move };
    });
}

test('a slot holds exactly when no order of its arrivals and departures is refused', {
  timeout: 600_000,
}, () => {
  const broken = new Map<string, number>();
  const held = new Map<number, number>();
  const count = <K>(tally: Map<K, number>, key: K) => tally.set(key, (tally.get(key) ?? 0) + 1);
  let narrower = 0;
  for (let seed = 0; seed < SLOTS; seed++) {
    const snapshot = drawn(seed);
    if (snapshot.nodes.length < 2) continue;
    const draw = random(seed + 9_000_011);
    const moves = drawnMoves(draw, snapshot, draw.int(1, 4));
    const plan = { slots: [{ moves: moves.map(({ move }) => move) }] };
    const options = resolveOptions(snapshot, { allowRecreate: true });
    const violations = checkPlan(snapshot, options, plan).violations.filter(
      (violation) => ASKED.includes(violation.rule) && isOnArrival(violation, plan),
    );
    const { refused, lets } = everyOrder(
      { ...snapshot, nodes: snapshot.nodes.map(withZoneLabel) },
      moves.length > 0 ? replicasOf(snapshot, moves) : [],
      moves,
    );
    if (refused !== violations.length > 0) {
      // The only difference there may be: a first pod is let in anywhere in more cases than the rule takes.
      const isNarrower = !refused && lets && violations.every(({ rule }) => rule === 'pod-affinity');
      if (!isNarrower) expect({ seed, snapshot, plan, refused, violations }).toBe('the same');
      narrower++;
    }
    if (violations.length === 0) count(held, moves.length);
    for (const rule of new Set(violations.map((violation) => violation.rule))) count(broken, rule);
    if (new Set(violations.map((violation) => violation.rule)).size === 1)
      count(broken, `${violations[0].rule} alone`);
  }
  const shares = { ...Object.fromEntries(broken), ...Object.fromEntries(held), narrower };
  expect(
    ASKED.filter((rule) => (broken.get(`${rule} alone`) ?? 0) < SLOTS / 250),
    JSON.stringify(shares),
  ).toEqual([]);
  for (const moves of [1, 2, 3, 4])
    expect(held.get(moves), JSON.stringify(shares)).toBeGreaterThan(SLOTS / 300);
  expect(narrower, JSON.stringify(shares)).toBeLessThan(SLOTS / 300);
});

/** All replicas, those that move being the very objects of the moves. */
function replicasOf(snapshot: Snapshot, moves: readonly OneMove[]) {
  return listReplicas(snapshot).map(
    (replica) =>
      moves.find(({ replica: one }) => one.workload === replica.workload && one.name === replica.name)
        ?.replica ?? replica,
  );
}
