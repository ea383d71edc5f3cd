/** A child process that runs `restow` from the checkout in its first argument, once for each message. */
import { join } from 'node:path';
import type { run as runCommand } from '../../../client/run.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import type { Answer } from './answer.ts';

const loading: Promise<{ run: typeof runCommand }> = import(join(process.argv[2], 'client/run.ts'));

async function answerTo(args: string[]): Promise<Answer> {
  const { run } = await loading;
  const printed: string[] = [];
  const said: string[] = [];
  await run(args, {
    out: (text) => printed.push(text),
    say: (text) => said.push(text),
    confirm: async () => false,
    env: {},
  }).catch((error: Error) => said.push(`error: crashed: ${error.message}`));
  if (printed.length === 0) {
    const message = said.join(' ').replace(/\s+/g, ' ');
    return { refusal: message.slice(Math.max(0, message.indexOf('error: '))) };
  }
  const document: Report | Plan = JSON.parse(printed.join(''));
  const { plan, nodes } = 'plan' in document ? document : { plan: document, nodes: [] };
  return {
    saving: Number(plan.bill?.whole?.saved ?? plan.cost.saved),
    unmet: (plan.unmet ?? []).map(({ rule, subject }) => `${rule} ${subject}`),
    nodes: nodes
      .filter(({ pods }) => pods.some(({ arrives }) => arrives === undefined))
      .map(({ name, zone }) => ({ name, zone })),
  };
}

process.on('message', async (args: string[]) => process.send?.(await answerTo(args)));
