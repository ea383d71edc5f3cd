/**
 * `npm run suite -- pairs [KEY…]` plans pairs of settings, and tests the laws of `laws.ts`. Some pairs also go through
 * every route, and some have each figure of their report planned again. A key such as "dump drain:zone+restarts" gets
 * all three tests.
 */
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
  options: { seed: { type: 'string', default: '1' }, only: { type: 'string', default: '' } },
});
const routes = new Routes();
const TESTS = {
  laws: brokenLaws,
  routes: (request: Request) => routes.differences(request),
  figures: (request: Request) => wrongFigures(routes, request),
};
const drawn = random(Number(values.seed)).shuffled(allPairs());
const tally = { passed: 0, failed: 0 };

for (const name of (['laws', 'routes', 'figures'] as const).filter((each) => each.includes(values.only))) {
  const sample = [
    ...inTier(KNOWN[name], () => true).map(requestNamed),
    ...inTier(drawn.slice(0, COUNTS[name]), firstShare(QUICK_SHARE)),
  ];
  const requests = keys.length > 0 ? keys.map(requestNamed) : sample;
  for (const request of requests) {
    const faults = await TESTS[name](request).catch((error: Error) => [
      `fails: ${error.message.slice(0, 400)}`,
    ]);
    tally[faults.length > 0 ? 'failed' : 'passed']++;
    for (const fault of faults) console.log(`FAILED ${name}, ${request.key}: ${fault}`);
  }
  console.log(`ok ${name}: ${requests.length} requests`);
}
await routes.stop();
console.log(`${tally.passed} passed, ${tally.failed} failed`);
process.exitCode = tally.failed > 0 ? 1 : 0;
