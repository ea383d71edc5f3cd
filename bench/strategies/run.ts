/** `run.ts CHECKOUT MODE SECONDS`: solves the input on standard input with that checkout's code, and prints figures. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Plan } from '../../src/model/plan.ts';

export interface Measured {
  /** CPU seconds of the solving thread, with the check of the plan. */
  cpu: number;
  value: number;
  saving: number;
  moves: number;
  communication: number;
  program: string | undefined;
}

const [root, mode, seconds] = process.argv.slice(2);
const load = (path: string) => import(resolve(root, path));
const { input, options } = JSON.parse(readFileSync(0, 'utf8'));
const { createEngine, loadHighsNode } = await load('src/solver/core/highs.ts');
const { solve } = await load('src/solver/solve.ts');
const { solveStep } = await load('src/solver/solve-step.ts');
const { explain } = await load('src/reasons/explain.ts');
const jobSettings =
  mode === 'job'
    ? await Promise.all(['src/jobs/next-step.ts', 'src/solver/run/run-strategy.ts'].map(load))
    : [];
const library = input.items && (await load('client/library.ts'));

const start = process.threadCpuUsage();
const cpu = (): number => process.threadCpuUsage(start).user / 1e6;
const isLate = (): boolean => cpu() >= Number(seconds);
const request = { snapshot: input, options };

async function planned(): Promise<Plan> {
  if (library) return (await library.report(input, { ...options, steps: [] })).plan;
  const engine = createEngine(loadHighsNode, isLate);
  const solved = await solve(input, options, engine, 'bench', () => (isLate() ? 'stop' : undefined));
  if (mode === 'explain') await explain(request, {}, createEngine(loadHighsNode), 'bench', solved, isLate);
  return solved.plan;
}

/** The steps of a job, without its database. */
async function stepped(): Promise<Plan> {
  const engine = createEngine(loadHighsNode);
  const [{ FIRST_PACE }, { SHORT_STEP }] = jobSettings;
  let step = await solveStep({ ...request, workLeft: FIRST_PACE * 1000 * Number(seconds) }, engine, 'bench');
  let { plan } = step.solution;
  while (!step.isOver && !isLate()) {
    const workLeft = Math.max(SHORT_STEP, Math.ceil(step.work * (Number(seconds) / cpu() - 1)));
    step = await solveStep({ ...request, workLeft }, engine, 'bench', step.state);
    plan = step.solution?.plan ?? plan;
  }
  return plan;
}

const { objective, cost, communication, warnings } = await (mode === 'job' ? stepped() : planned());
if (warnings.some(({ code }) => code === 'rejected-by-check'))
  throw new Error('The checker rejected the plan.');
const measured: Measured = {
  cpu: cpu(),
  value: Number(objective.levels[0].value),
  saving: Number(cost.savedPercent),
  moves: objective.moves,
  communication: Number(communication?.after) / Number(communication?.before),
  program: warnings.find(({ cause }) => cause?.startsWith('ilp-'))?.cause,
};
console.log(JSON.stringify(measured));
