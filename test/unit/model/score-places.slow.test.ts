import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { prepareCheck } from '../../../src/model/check/index.ts';
import { money } from '../../../src/model/decimal.ts';
import { resolveOptions } from '../../../src/model/options.ts';
import type { Move, Plan } from '../../../src/model/plan.ts';
import { replicasOf } from '../../../src/model/replicas/replicas.ts';
import { ruleHas } from '../../../src/model/rules/lookup.ts';
import { scorePlaces } from '../../../src/model/score-places.ts';
import { type Snapshot, workloadKey } from '../../../src/model/snapshot.ts';
import { memoized } from '../../../src/model/values/memoized.ts';
import type { Rule } from '../../../src/model/violation.ts';
import { largerSnapshot } from '../../generate/larger-snapshot.ts';
import { mixedOptions, mixedSnapshot } from '../../generate/mixed-request.ts';
import { random } from '../../generate/random.ts';
import { tinySnapshot } from '../../generate/tiny-snapshot.ts';

const read = (file: string) => JSON.parse(readFileSync(`examples/hand/${file}.json`, 'utf8'));

test('the example has the scores that the API answers', () => {
  const plan: Plan = read('plan');
  expect(scorePlaces({ snapshot: read('snapshot'), options: {} }, plan)).toEqual(read('scores'));
});

/** Any two consecutive moves, valid or not. */
function someMoves(snapshot: Snapshot, seed: number): { moves: Move[] }[] {
  const draw = random(seed);
  const replicas = snapshot.workloads.flatMap((workload) =>
    replicasOf(workload).map(({ name, node }) => ({
      workload: workloadKey(workload),
      replica: name,
      from: node,
    })),
  );
  return draw
    .shuffled(replicas)
    .slice(0, 2)
    .map((replica) => ({
      moves: [{ ...replica, to: draw.pick(snapshot.nodes).name, mode: 'surge' as const }],
    }));
}

/** The rules that an extra move may break regardless of its target. */
const OF_THE_WAY: Rule[] = [
  // This covers all nodes, while `transient-capacity` covers the target.
  'node-capacity',
  ...(['one-move', 'surge', 'nodes-per-slot', 'replicas-per-slot', 'workload-per-slot'] as const),
  ...(['disruption-budget', 'resource-quota', 'max-moves', 'max-downtime', 'minimum-saving'] as const),
];

test('a node is excluded by the rules that a move to it would break, and priced by the resulting plan', () => {
  const seen = { feasible: 0, excluded: new Set<Rule>(), moving: 0 };
  for (let seed = 0; seed < 200; seed++) {
    const snapshot = mixedSnapshot(seed % 20 ? tinySnapshot(seed) : largerSnapshot(seed), seed);
    const options = { ...mixedOptions(snapshot, seed), latencyIn: 'slots' as const };
    const check = prepareCheck(snapshot, resolveOptions(snapshot, options));
    const slots = someMoves(snapshot, seed);
    const before = check({ slots }).recomputed;
    const workloads = snapshot.workloads.map(workloadKey);
    const { replicas, unscored } = scorePlaces({ snapshot, options }, { slots }, workloads);
    const placed = before.placement.flatMap(({ nodes }) => Object.values(nodes)).reduce((a, b) => a + b, 0);
    expect([replicas.length, unscored]).toEqual([placed, 0]);
    for (const { workload, replica, to, slot, nodes, excluded } of replicas) {
      if (slot !== undefined) seen.moving += 1;
      expect(nodes[0]).toMatchObject({ node: to, score: 100, extenderScore: 10 });
      const after = memoized((target: string) => {
        const move: Move = { workload, replica, from: to, to: target, mode: 'recreate' };
        return check({ slots: [...slots, { moves: [move] }] });
      });
      const isLost = snapshot.nodes.some(({ name, ready }) => name === to && ready === false);
      const rulesAt = (target: string) => {
        const found = after(target)
          .violations.filter(({ rule, slot: at }) => at === slots.length + 1 && !OF_THE_WAY.includes(rule))
          .filter(
            ({ rule, subject }) =>
              !isLost || !(rule === 'node-not-ready' ? subject === to : ruleHas(rule, 'running')),
          );
        return [
          ...new Set(found.map(({ rule }) => (rule === 'transient-capacity' ? 'node-capacity' : rule))),
        ];
      };
      for (const { node, rules } of excluded) {
        expect([seed, replica, node, rules.toSorted()]).toEqual([
          seed,
          replica,
          node,
          rulesAt(node).toSorted(),
        ]);
        for (const rule of rules) seen.excluded.add(rule);
      }
      for (const { node, extraPerHour } of nodes.slice(1)) {
        seen.feasible += 1;
        expect([seed, replica, node, rulesAt(node)]).toEqual([seed, replica, node, []]);
        if (extraPerHour === undefined) continue;
        const cost = money(after(node).recomputed.cost.after) - money(before.cost.after);
        expect([seed, replica, node, money(extraPerHour)]).toEqual([seed, replica, node, cost]);
      }
    }
  }
  expect(seen.feasible).toBeGreaterThan(300);
  expect(seen.moving).toBeGreaterThan(30);
  expect(seen.excluded.size).toBeGreaterThan(10);
});

test('higher costs score lower, and unknown prices lowest', () => {
  const node = (name: string, pricePerHour?: number) => ({
    name,
    allocatable: { cpu: 2 },
    ...(pricePerHour !== undefined && { pricePerHour }),
  });
  const snapshot: Snapshot = {
    nodes: [node('own', 3), node('used', 9), node('cheap', 2), node('mid', 6), node('dear', 10), node('x')],
    workloads: [
      { name: 'a', requests: { cpu: 1 }, replicas: { own: 1 } },
      { name: 'b', requests: { cpu: 1 }, replicas: { used: 1, x: 1 } },
    ],
  };
  const { replicas } = scorePlaces({ snapshot, options: { keepSpread: false } }, { slots: [] }, [
    'default/a',
  ]);
  expect(
    replicas[0]?.nodes.map(({ node: name, score, extenderScore, extraPerHour }) => [
      name,
      score,
      extenderScore,
      extraPerHour,
    ]),
  ).toEqual([
    ['own', 100, 10, '0'],
    ['used', 99, 9, '-3'],
    ['x', 99, 9, '-3'],
    ['cheap', 79, 7, '-1'],
    ['mid', 40, 4, '3'],
    ['dear', 1, 1, '7'],
  ]);
});
