import { expect, test } from 'vitest';
import { plan } from '../../../../client/library.ts';

const node = (name: string) => ({
  name,
  location: `eu-west-1${name[0]}`,
  pricePerHour: 0.2,
  allocatable: { cpu: 4 },
});

test('a repair with nothing to repair has the bound of a plain plan', async () => {
  const names = ['a', 'b', 'c'].flatMap((zone) => [1, 2, 3].map((n) => `${zone}${n}`));
  const snapshot = {
    nodes: names.map((name) => node(name)),
    workloads: Array.from({ length: 14 }, (_, w) => ({
      name: `w${w}`,
      requests: { cpu: 0.5 + (w % 4) / 4 },
      replicas: { [names[w % 9]]: 1, [names[(w + 4) % 9]]: 1 },
    })),
    calls: Array.from({ length: 13 }, (_, w) => ({
      from: `w${w >> 1}`,
      to: `w${w + 1}`,
      stress: `${1 + (w % 3)}M`,
    })),
  };
  const [plain, repaired] = [await plan(snapshot), await plan(snapshot, { repair: true })];
  expect(repaired.objective.levels.at(-1)).toEqual(plain.objective.levels.at(-1));
});
