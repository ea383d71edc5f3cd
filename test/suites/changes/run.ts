/**
 * `npm run suite -- changes [FOLDER…]` asks two versions the same questions. It lists each difference of
 * `differences.ts`, and fails unless `ordered.ts` expects it. Needs the git history.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { PREVIOUS } from '../released/releases.ts';
import type { Answer, Planned } from './answer.ts';
import { differencesOf } from './differences.ts';
import { drawnInputs, type Input, inputsIn } from './inputs.ts';
import { ORDERED_CHANGES } from './ordered.ts';
import { furtherQuestions, PLAN_FLAGS, type Question } from './questions.ts';
import { Version } from './version.ts';

const { values, positionals: paths } = parseArgs({
  allowPositionals: true,
  options: {
    from: { type: 'string', default: PREVIOUS },
    to: { type: 'string', default: join(import.meta.dirname, '../../..') },
    seed: { type: 'string', default: '0' },
    // Nine seeds give every naming, platform, number of zones and layout of a sheet.
    count: { type: 'string', default: process.env['RESTOW_LONG'] ? '60' : '9' },
    only: { type: 'string', default: '' },
    'work-limit': { type: 'string', default: '100000' },
    keep: { type: 'string' },
    flags: { type: 'string' },
    'to-flags': { type: 'string' },
  },
});

const scratch = mkdtempSync(join(tmpdir(), 'restow-changes-'));
const versions = [values.from, values.to].map((name) => new Version(name, scratch));
process.once('exit', () => {
  for (const version of versions) version.stop();
  rmSync(scratch, { recursive: true });
});
const ordered = values.from === PREVIOUS ? ORDERED_CHANGES : [];
const toFlags = values['to-flags']?.split(' ') ?? [];
const tally = { same: 0, ordered: 0, unordered: 0, refusedBefore: 0 };

/**
 * Prints how the versions differ on one question.
 * @param first the answer to the first question, which lists the nodes
 * @returns the earlier answer, or a refusal by either version
 */
async function compare(
  given: Input,
  question: Question,
  asked: readonly string[],
  first?: Planned,
): Promise<Answer> {
  const { name, file, prices, network } = given;
  const input = [file, ...(prices ? ['--prices', prices] : []), ...(network ? ['--network', network] : [])];
  const flags = [...asked, '--work-limit', values['work-limit'], ...(values.flags?.split(' ') ?? [])];
  const [before, after] = await Promise.all([
    versions[0].ask({ input, flags }),
    versions[1].ask({ input, flags: [...flags, ...toFlags] }),
  ]);
  const nodes = first?.nodes ?? ('nodes' in before ? before.nodes : []);
  const differences = differencesOf(before, after, new Map(nodes.map((node) => [node.name, node.zone])));
  if (differences.length === 0) tally['refusal' in before ? 'refusedBefore' : 'same']++;
  for (const { kind, detail } of differences) {
    const order = ordered.find(
      ({ inputs, questions = [question], kinds }) =>
        inputs.test(name) && questions.includes(question) && kinds.includes(kind),
    );
    tally[order ? 'ordered' : 'unordered']++;
    const line = `${name}, ${question}: ${kind}: ${detail.slice(0, 240)}`;
    console.log(order ? `ok      ${line} (${order.reason})` : `CHANGED ${line}`);
    if (!order && (values.keep || paths.length > 0))
      console.log(`        restow plan ${[...input, ...flags, ...toFlags].join(' ')}`);
  }
  // One refusal of an input is enough, because the other questions would repeat it.
  return 'refusal' in after ? after : before;
}

const inputs =
  paths.length > 0
    ? paths.flatMap(inputsIn)
    : drawnInputs(Number(values.seed), Number(values.count), values.keep ?? scratch);
for (const input of inputs.filter(({ name }) => new RegExp(values.only).test(name))) {
  const answer = await compare(input, 'plan', PLAN_FLAGS);
  if ('refusal' in answer || input.prices) continue;
  for (const [question, flags] of furtherQuestions(input, answer))
    await compare(input, question, flags, answer);
}
for (const version of versions) version.stop();
console.log(
  `${tally.same} answers are the same, ${tally.ordered} changed as ordered, and ${values.from} refuses ${tally.refusedBefore}`,
);
console.log(`${tally.same + tally.ordered} passed, ${tally.unordered} failed`);
if (tally.unordered > 0 || tally.same + tally.ordered === 0) process.exitCode = 1;
