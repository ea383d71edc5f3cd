import { expect, test } from 'vitest';
import { report } from '../../../client/library.ts';
import { riskEntries } from '../../../src/planning/report/findings.ts';
import { forAgent } from '../../../src/planning/report/reader.ts';
import { upgradeReport } from '../../../src/planning/upgrade-report.ts';

const node = (name: string) => ({ name, pricePerHour: 1, allocatable: { cpu: 4 } });
const today = await report({
  nodes: ['a', 'b', 'c'].map(node),
  workloads: [
    { name: 'db', requests: { cpu: 1 }, replicas: { a: 1, b: 1 }, movable: false },
    { name: 'web', requests: { cpu: 1 }, replicas: { c: 1 } },
  ],
});

test("today's report needs no conversion", () => {
  expect(upgradeReport(today)).toEqual(today);
});

test('a report without the newer fields keeps its caveats, moves and blockers', () => {
  const { risks: _, moves, blockers, ...rest } = today;
  const saved = {
    ...rest,
    caveats: ['Mind the gap.'],
    blockers: blockers.map(({ alone: __, ...each }) => each),
  };
  const upgraded = forAgent(upgradeReport(saved), 'report');
  expect(riskEntries(upgraded).map(({ detail }) => detail)).toEqual(['Mind the gap.']);
  expect(upgraded.caveats).toContain('Mind the gap.');
  expect(upgraded.moves).toMatchObject([{ slot: 1, from: 'c', to: moves[0].to, reasonCode: 'unknown' }]);
  expect(upgraded.blockers.map(({ alone }) => alone.nodes)).toEqual([['a', 'b']]);
});
