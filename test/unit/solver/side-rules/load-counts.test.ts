import { describe, expect, test } from 'vitest';
import { resolveOptions } from '../../../../src/model/options.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { type ScheduleRow, toSchedule } from '../../../../src/solver/core/schedule.ts';
import { SideCounts } from '../../../../src/solver/side-rules/side-counts.ts';
import { random } from '../../../generate/random.ts';
import { checkerOf } from '../checked-schedule.ts';

const NODES = 6;
const OPTIONS = { keepLoad: true };

describe.each(['same-zone', 'same-node', 'node-local'] as const)('the load rule under %s', (routing) => {
  /** The callee is the first workload, and each other one calls it. @param placed the node of each replica, [workload] */
  function cluster(placed: number[][]) {
    const snapshot: Snapshot = {
      nodes: Array.from({ length: NODES }, (_, n) => ({
        name: `n${n}`,
        location: `z${n % 3}`,
        pricePerHour: 1,
        allocatable: { cpu: 1000 },
      })),
      workloads: placed.map((nodes, w) => ({
        name: `w${w}`,
        requests: { cpu: 1 },
        replicas: nodes.map((n, i) => ({ name: `w${w}-${i}`, node: `n${n}` })),
        ...(w === 0 && { routing }),
      })),
      calls: placed.slice(1).map((_, i) => ({ from: `w${i + 1}`, to: 'w0', stress: 1000 * (1 + (i % 5)) })),
    };
    const problem = toProblem(snapshot, resolveOptions(snapshot, OPTIONS));
    return { snapshot, problem, counts: new SideCounts(problem) };
  }

  test('costs the same for 3 callers and for 300', () => {
    const [few, many] = [3, 300].map((callers) => {
      const { problem, counts } = cluster([
        [0, 0, 1, 2],
        ...Array.from({ length: callers }, (_, i) => [i % 3]),
      ]);
      for (const workload of [0, 1]) counts.may(problem.groupStart[workload], 1, 1);
      return counts.takeQueries();
    });
    expect(few).toBeGreaterThan(0);
    expect(many).toBe(few);
  });

  test('agrees with the checker while moves are added and taken back', () => {
    const verdicts: boolean[] = [];
    for (let seed = 0; seed < 12; seed++) {
      const draw = random(seed);
      const { snapshot, problem, counts } = cluster(
        [draw.int(2, 7), 4, 3, 2].map((length) => Array.from({ length }, () => draw.int(0, NODES - 1))),
      );
      const violationsOf = checkerOf(snapshot, OPTIONS, problem);
      let rows: ScheduleRow[] = [];
      for (let trial = 0; trial < 30; trial++) {
        const group = draw.int(0, problem.groups - 1);
        const known = rows.find(([each]) => each === group);
        const row = known ?? [
          group,
          (problem.groupNode[group] + draw.int(1, NODES - 1)) % NODES,
          draw.int(1, 4),
          1,
        ];
        const [, target, slot] = row;
        const changed = known ? rows.filter((each) => each !== known) : [...rows, row];
        counts.change(group, target, slot, known ? -1 : 1);
        const holds = violationsOf(toSchedule(changed)).length === 0;
        expect(counts.holds(group, target, slot), `seed ${seed}, trial ${trial}`).toBe(holds);
        verdicts.push(holds);
        if (holds) rows = changed;
        else counts.change(group, target, slot, known ? 1 : -1);
      }
    }
    for (const verdict of [true, false])
      expect(verdicts.filter((each) => each === verdict).length).toBeGreaterThan(30);
  });
});
