/**
 * A hand-written snapshot and its twin with zone and region labels get the same plan, scores and check. RESTOW_SEED and
 * RESTOW_DRAWS choose other requests.
 */
import { expect, test } from 'vitest';
import { check, plan } from '../../../client/library.ts';
import { readPlanRequest } from '../../../src/model/read-request.ts';
import { scorePlaces } from '../../../src/model/score-places.ts';
import { locatedTwins } from '../../generate/located-rules.ts';
import { random } from '../../generate/random.ts';

const FIRST_SEED = Number(process.env['RESTOW_SEED'] ?? 1);
const DRAWS = Number(process.env['RESTOW_DRAWS'] ?? (process.env['RESTOW_LONG'] ? 300 : 25));

type Request = ReturnType<typeof locatedTwins>['written'];

/** Without the parts that repeat the input. */
function outcome(answer: object) {
  return JSON.parse(
    JSON.stringify(answer, (key, value) => (/Digest$|^openable$/.test(key) ? undefined : value)),
  );
}

async function answers(request: Request, seed: number) {
  const found = await plan(request.snapshot, request.options);
  const read = readPlanRequest(request);
  if ('errors' in read) throw new Error(JSON.stringify(read));
  const draw = random(seed);
  const [from] = Object.keys(request.snapshot.workloads[0].replicas).sort();
  const to = draw.pick(request.snapshot.nodes.filter(({ name }) => name !== from)).name;
  const move = { workload: 'default/w0', replica: 'w0-0', from, to, mode: 'surge' as const };
  return {
    plan: outcome(found),
    scores: scorePlaces(read, found, ['default/w0', 'default/w1']),
    ownCheck: outcome(check(request.snapshot, found)),
    otherCheck: outcome(check(request.snapshot, { slots: [{ moves: [move] }] }, request.options)),
  };
}

for (let seed = FIRST_SEED; seed < FIRST_SEED + DRAWS; seed++)
  test(`the twins of seed ${seed} get the same answers`, async () => {
    const { written, labelled } = locatedTwins(seed);
    const found = await answers(written, seed);
    expect(found).toEqual(await answers(labelled, seed));
    expect(found.ownCheck.violations).toEqual([]);
  });
