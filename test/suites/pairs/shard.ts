/** Tests one shard of the requests, and sends each outcome to `run.ts`. */
import { parseArgs } from 'node:util';
import { firstShare, inTier } from '../../../scripts/test-tiers.ts';
import { random } from '../../generate/random.ts';
import { wrongFigures } from './figures.ts';
import { brokenLaws } from './laws.ts';
import { allPairs, type Request, requestNamed } from './requests.ts';
import { Routes } from './routes.ts';

/** These once broke a law. */
const KNOWN = {
  laws: [
    'clouds repair+reserve:cloud+savingCurve',
    'clouds growth',
    'dump localRouting',
    'dump growth+localRouting',
  ],
  routes: ['clouds drain:zone', 'dump drain:zone+restarts', 'region evacuate:zone+catalog'],
  figures: ['dump', 'dump reserve:none', 'dump drain:zone+restarts'],
};
/** How many drawn pairs each test gets. */
const COUNTS = { laws: Infinity, routes: 150, figures: 20 };
/** The quick tier has this share of the drawn pairs, beside the known ones. */
const QUICK_SHARE = 1 / 20;

const { values, positionals: keys } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
    shard: { type: 'string', default: '0' },
    shards: { type: 'string', default: '1' },
  },
});
const routes = new Routes();
const TESTS = {
  laws: brokenLaws,
  routes: (request: Request) => routes.differences(request),
  figures: (request: Request) => wrongFigures(routes, request),
};
const drawn = random(Number(values.seed)).shuffled(allPairs());
const isOwn = (_: Request, at: number): boolean => at % Number(values.shards) === Number(values.shard);

for (const name of (['laws', 'routes', 'figures'] as const).filter((each) => each.includes(values.only))) {
  const sample = [
    ...inTier(KNOWN[name], () => true).map(requestNamed),
    ...inTier(drawn.slice(0, COUNTS[name]), firstShare(QUICK_SHARE)),
  ];
  const requests = (keys.length > 0 ? keys.map(requestNamed) : sample).filter(isOwn);
  for (const request of requests) {
    const faults = await TESTS[name](request).catch((error: Error) => [
      `fails: ${error.message.slice(0, 400)}`,
    ]);
    process.send?.(faults.length > 0 ? 'failed' : 'passed');
    for (const fault of faults) console.log(`FAILED ${name}, ${request.key}: ${fault}`);
  }
  console.log(`ok ${name}: ${requests.length} requests, after ${Math.round(process.uptime())} s`);
}
await routes.stop();
