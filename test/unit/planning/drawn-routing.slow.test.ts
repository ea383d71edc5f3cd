import { expect, test } from 'vitest';
import { Plan } from '../../../src/model/plan.ts';
import { type Random, random } from '../../generate/random.ts';
import { harness } from '../client/commands/harness.ts';
import { app, call, dumpOf, HINTS, machines, SAME_ZONE, service } from './routed-clusters.ts';

const { file, restow } = harness(['--work-limit', '6000']);
const CLUSTERS = process.env['RESTOW_LONG'] ? 30 : 6;
const NAMES = ['edge', 'web', 'api', 'db'];
const AMBIENT = { annotations: { 'ambient.istio.io/redirection': 'enabled' } };
const GOALS = [
  ['--saving-curve', '--reserve', 'none', '--work-limit', '6000'],
  ['--local-routing'],
  ['--drain', 'c1'],
  ['--repair', '--catalog'],
  ['--rebalance'],
  ['--growth', '2'],
  ['--communication-price', '0.000001', '--zone-latency', '900', '--strategy', 'search'],
];

/** Uneven zones, with every kind of caller and of Service. */
function drawInput(draw: Random): string[] {
  const hosts = [...'abc'].flatMap((zone) => [1, 2, 3].slice(0, draw.int(2, 3)).map((n) => zone + n));
  const objects = NAMES.flatMap((name) => {
    const own = [...'abc', ...'abc'].slice(0, draw.pick([3, 4, 6, 6])).map((zone) => zone + draw.int(1, 2));
    const container = draw.chance(0.2) ? { image: 'traefik:v3' } : {};
    return [
      ...app(name, own.join(' '), container, draw.chance(0.2) ? AMBIENT : {}),
      draw.pick([
        service(name),
        service(name),
        service(name, SAME_ZONE),
        service(name, {}, HINTS),
        service(name, {}, HINTS),
        service(name, { internalTrafficPolicy: 'Local' }),
      ]),
      ...(draw.chance(0.2) ? [service(name, { clusterIP: 'None' }, {}, `${name}-peers`)] : []),
    ];
  });
  const calls = NAMES.slice(1).map((to, i) => call(NAMES[draw.int(0, i)], to, `${draw.int(1, 9)}M`));
  return [file(dumpOf(machines(hosts.join(' ')), objects)), '--network', file({ calls })];
}

test.each(Array.from({ length: CLUSTERS }, (_, seed) => seed))(
  'solver and checker agree on the routes of drawn cluster %i, and no saving costs money',
  { timeout: 60_000 },
  async (seed) => {
    const input = drawInput(random(seed));
    for (const goal of GOALS) {
      const { code, out, err } = await restow('plan', ...input, ...goal, '--json');
      // The command fails if the checker refuses the plan.
      expect(code, `${goal.join(' ')}: ${err}`).toBe(0);
      const { bill } = Plan.parse(JSON.parse(out));
      if (goal === GOALS[0]) expect(Number(bill.whole.saved)).toBeGreaterThanOrEqual(0);
    }
  },
);
