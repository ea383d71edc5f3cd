import { describe, expect, test } from 'vitest';
import { checkPlan, prepareCheck } from '../../../../src/model/check/index.ts';
import { resolveOptions } from '../../../../src/model/options.ts';
import { type Move, PlanClaim } from '../../../../src/model/plan.ts';
import { RULES, Violation } from '../../../../src/model/violation.ts';
import { withBandwidth } from '../../../generate/bandwidth.ts';
import { withSpot } from '../../../generate/choices.ts';
import { withKindRules } from '../../../generate/kind-rules.ts';
import { largerSnapshot } from '../../../generate/larger-snapshot.ts';
import { withNodeRules } from '../../../generate/node-rules.ts';
import { withPaths } from '../../../generate/paths.ts';
import { withPodRules } from '../../../generate/pod-rules.ts';
import { random } from '../../../generate/random.ts';
import { tinySnapshot } from '../../../generate/tiny-snapshot.ts';
import { senselessPlan } from '../../../suites/second-replay/senseless-plan.ts';
import { nodesOf, planOf, violations, workloadOf } from './shorthand.ts';

const snapshot = {
  nodes: nodesOf({ n1: { cpu: 2 }, n2: { cpu: 2 } }),
  workloads: [workloadOf('b', { cpu: 1 }, { n1: 2 }), workloadOf('a', { cpu: 2 }, { n2: 1 })],
};

describe('checkPlan', () => {
  test('sorts violations by slot, rule and subject, and gives each once', () => {
    const plan = planOf(['b-1 n1>n2 recreate', 'a-0 n2>n2'], [], ['b-0 n1>n2', 'b-0 n1>n2']);
    const found = violations(snapshot, { ...plan, calls: { limited: 1, keptBefore: 0, keptAfter: 0 } });
    expect(found.map(({ slot, rule, subject }) => `${slot} ${rule} ${subject}`)).toEqual([
      '0 max-moves maxMoves',
      '0 claims /calls/limited',
      '1 transient-capacity n2 cpu',
      '1 moved default/a a-0',
      '1 surge default/b b-1',
      '2 contiguous moves',
      '3 node-capacity n2 cpu',
      '3 transient-capacity n2 cpu',
      '3 one-move default/b b-0',
    ]);
  });

  test('finds the same for every order of the input', () => {
    let several = 0;
    for (let seed = 0; seed < 200; seed++) {
      const draw = random(seed);
      const given = tinySnapshot(seed);
      const shuffled = {
        ...given,
        nodes: draw.shuffled(given.nodes),
        workloads: draw.shuffled(given.workloads),
        ...(given.calls ? { calls: draw.shuffled(given.calls) } : {}),
      };
      const plan = senselessPlan(draw, given);
      const options = resolveOptions(given, {});
      const one = checkPlan(given, options, plan);
      const other = checkPlan(shuffled, options, plan);
      expect(JSON.stringify(other)).toBe(JSON.stringify(one));
      if (one.violations.length > 3) several += 1;
    }
    expect(several).toBeGreaterThan(100);
  });

  test('checks any number of plans after reading the snapshot once', () => {
    const given = largerSnapshot(1);
    const options = resolveOptions(given, {});
    const check = prepareCheck(given, options);
    const draw = random(1);
    const plans = Array.from({ length: 20 }, () => senselessPlan(draw, given));
    const together = plans.map((plan) => JSON.stringify(check(plan)));
    expect(together).toEqual(plans.map((plan) => JSON.stringify(checkPlan(given, options, plan))));
  });

  test('gives violations of the public format, in the words of RULES', () => {
    const draw = random(7);
    const rules = new Set<string>();
    for (let seed = 0; seed < 300; seed++) {
      const ruled = withPodRules(withKindRules(withNodeRules(tinySnapshot(seed), seed), seed), seed);
      const given = withBandwidth(withPaths(withSpot(ruled, seed), seed), seed);
      const plan = {
        ...senselessPlan(draw, given),
        status: 'optimal' as const,
        stoppedBy: 'stopped' as const,
        savingCurve: [{ adds: [0], moves: 1, slots: 1, cost: '1' }],
      };
      const options = resolveOptions(given, {
        exclude: { nodes: [given.nodes[0].name] },
        allowRecreate: true,
        maxDowntime: 0,
        keepSpread: true,
        keepMajority: true,
        drain: { nodes: [given.nodes[0].name] },
        headroom: { cpu: '50%' },
        reserve: { rollouts: true, nodeLoss: true },
        pools: [{ name: 'all', selector: {}, minimum: 2 }],
        minimumSaving: { perMove: 1 },
        budgets: { nodesPerSlot: 1, replicasPerSlot: 1, workloadPerSlot: 1 },
      });
      for (const violation of checkPlan(given, options, plan).violations) {
        expect(Violation.parse(violation)).toEqual(violation);
        rules.add(violation.rule);
      }
    }
    // These snapshots have no GPUs, no pending pods, no routing and no new nodes.
    expect(new Set(RULES).difference(rules)).toEqual(
      new Set([
        'device-capacity',
        'gpu-headroom',
        'room',
        'replica-load',
        'topology-hints',
        'group-limit',
        'types-per-group',
      ]),
    );
  });
});

describe('hostile plans', () => {
  const odd = ['__proto__', 'constructor', 'toString', 'hasOwnProperty'];

  test('names from Object.prototype are not found in the snapshot', () => {
    const moves = odd.map(
      (name): Move => ({ workload: `default/${name}`, replica: name, from: name, to: name, mode: 'surge' }),
    );
    const plan = {
      slots: [
        {
          moves: [
            ...moves,
            ...odd.map((to): Move => ({ ...moves[0], workload: 'default/a', replica: 'a-0', to })),
          ],
        },
      ],
    };
    expect(violations(snapshot, plan).filter(({ rule }) => rule === 'moved')).toHaveLength(5);
  });

  test('names from Object.prototype may be used in the snapshot', () => {
    const nodes = nodesOf({ constructor: { constructor: 2, toString: 1 }, valueOf: { cpu: 1 } });
    const given = { nodes, workloads: [workloadOf('toString', { constructor: 1 }, { constructor: 1 })] };
    const move: Move = {
      workload: 'default/toString',
      replica: 'toString-0',
      from: 'constructor',
      to: 'valueOf',
      mode: 'surge',
    };
    expect(violations(given, { slots: [{ moves: [move] }] }).map(({ subject }) => subject)).toEqual([
      'valueOf constructor',
      'valueOf constructor',
    ]);
  });

  test('claims of any size and kind are compared, not believed', () => {
    const plan = PlanClaim.parse({
      slots: [
        {
          moves: [],
          peakUse: [{ resource: '', node: 'n1', used: 'much', allocatable: '-1' }],
          cost: '0'.repeat(60),
        },
      ],
      placement: Array.from({ length: 10_000 }, (_, i) => ({ workload: `w${i}`, nodes: { n1: i } })),
      inherited: [{ rule: 'latency', slot: -1, subject: '', excess: '', message: '' }],
      objective: {
        moves: 0,
        slots: 1,
        price: '-0',
        levels: Array.from({ length: 9 }, () => ({ name: 'slots', value: '-1', bound: '-1', gap: '-1' })),
      },
    });
    expect(violations(snapshot, plan).filter(({ rule }) => rule === 'claims').length).toBeGreaterThan(10_000);
  });

  test('an empty snapshot has one plan', () => {
    expect(violations({ nodes: [], workloads: [] }, { slots: [] })).toEqual([]);
    expect(violations({ nodes: [], workloads: [] }, planOf(['a-0 n1>n2'])).map(({ rule }) => rule)).toEqual([
      'slot-used',
      'max-moves',
      'moved',
    ]);
  });
});
