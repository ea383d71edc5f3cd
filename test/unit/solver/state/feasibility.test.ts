import { expect, test } from 'vitest';
import { canonicalSnapshot } from '../../../../src/model/canonical.ts';
import { LATENCY_MODES, resolveOptions } from '../../../../src/model/options.ts';
import { toProblem } from '../../../../src/model/to-problem.ts';
import { type ScheduleRow, toSchedule } from '../../../../src/solver/core/schedule.ts';
import { isFeasible } from '../../../../src/solver/state/feasibility.ts';
import { withBandwidth } from '../../../generate/bandwidth.ts';
import { withKindRules } from '../../../generate/kind-rules.ts';
import { routedPathSnapshot, withPaths, withRoutedHops } from '../../../generate/paths.ts';
import { withPodRules } from '../../../generate/pod-rules.ts';
import { random } from '../../../generate/random.ts';
import { withSpreadRules } from '../../../generate/spread-rules.ts';
import { tinySnapshot } from '../../../generate/tiny-snapshot.ts';
import { withTraffic } from '../../../generate/traffic.ts';
import { checkerOf } from '../checked-schedule.ts';

const SEEDS = process.env['RESTOW_LONG'] ? 4200 : 210;
const VARIANTS = [
  (seed: number) => tinySnapshot(seed),
  (seed: number) => withPaths(tinySnapshot(seed), seed),
  (seed: number) => withBandwidth(withTraffic(tinySnapshot(seed), seed), seed),
  (seed: number) => withKindRules(withPodRules(tinySnapshot(seed), seed), seed),
  (seed: number) => withSpreadRules(tinySnapshot(seed), seed),
  routedPathSnapshot,
  (seed: number) => withRoutedHops(withPaths(tinySnapshot(seed), seed), seed),
];

test('isFeasible agrees with the checker on random schedules', () => {
  const broken = new Set<string>();
  let accepted = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const snapshot = canonicalSnapshot(VARIANTS[seed % VARIANTS.length](seed));
    const options = { latencyIn: LATENCY_MODES[seed % 3], allowRecreate: true };
    const problem = toProblem(snapshot, resolveOptions(snapshot, options));
    const violationsOf = checkerOf(snapshot, options, problem);
    const draw = random(seed);
    let rows: ScheduleRow[] = [];
    for (let step = 0; step < 8 && problem.groups > 0; step++) {
      const [group, target] = [draw.int(0, problem.groups - 1), draw.int(0, problem.nodes - 1)];
      const moved = rows.filter(([other]) => other === group).length;
      if (moved === problem.groupCount[group] || target === problem.groupNode[group]) continue;
      const tried: ScheduleRow[] = [...rows, [group, target, draw.int(1, 3), 1]];
      const violations = violationsOf(toSchedule(tried));
      expect(isFeasible(problem, toSchedule(tried)), `seed ${seed}: ${violations[0]?.message}`).toBe(
        violations.length === 0,
      );
      if (violations.length === 1) broken.add(violations[0].rule);
      if (violations.length === 0) accepted += 1;
      // Keeping some invalid schedules reaches those whose moves are valid only together.
      if (violations.length === 0 || draw.chance(0.3)) rows = tried;
    }
  }
  expect(accepted).toBeGreaterThan(SEEDS / 3);
  expect([...broken]).toEqual(expect.arrayContaining(['latency', 'path-latency', 'bandwidth']));
});
