import { expect, test } from 'vitest';
import { embedded } from '../../../../client/planner/embedded.ts';
import type { Options } from '../../../../src/model/options.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';

const plan = (snapshot: object, options: object) =>
  embedded.plan({ snapshot: snapshot as Snapshot, options: options as Options });
const node = (name: string, location: string) => ({
  name,
  location,
  pricePerHour: 0.2,
  allocatable: { cpu: 4 },
});

test('a repair meets more limits than a probe of the usual length can', async () => {
  const [size, count] = [20, 60];
  const places = ['eu-central-1a', 'eu-central-1b', 'eu-west-1a', 'eu-west-1b'];
  const pairs = places.flatMap((from, i) =>
    places
      .slice(i + 1)
      .map((to) => ({ from, to, microseconds: to.startsWith(from.slice(0, -1)) ? 800 : 20_000 })),
  );
  const nodes = places.flatMap((place, p) =>
    Array.from({ length: size }, (_, i) => node(`n${p * size + i}`, place)),
  );
  const workloads = Array.from({ length: 2 * count }, (_, w) => {
    const host = w % (2 * size);
    return {
      name: `w${w}`,
      requests: { cpu: 0.25 },
      replicas: { [`n${host}`]: 1, [`n${2 * size + host}`]: 1 },
    };
  });
  const calls = Array.from({ length: count }, (_, i) => ({
    from: `w${2 * i}`,
    to: `w${2 * i + 1}`,
    maxLatencyMicroseconds: 2000,
  }));
  const found = await plan(
    { nodes, workloads, calls, latency: { pairs } },
    { repair: true, workLimit: 600_000 },
  );
  expect(found.calls).toEqual({ limited: count, keptBefore: 0, keptAfter: count });
});
