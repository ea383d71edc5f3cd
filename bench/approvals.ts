/** `npm run bench -- approvals`: a person approves a plan hours later. bench/methods.md has the method. */
import { oneOf, readFlags } from '../client/terminal/flags.ts';
import { type LateResult, playLateApproval } from '../test/suites/simulated/approvals/day.ts';

const { values } = readFlags(process.argv.slice(2), {
  seed: { type: 'string', default: '7301' },
  seeds: { type: 'string', default: '6' },
  nodes: { type: 'string', default: '16' },
  hours: { type: 'string', default: '2,12' },
  autoscaler: { type: 'string', default: 'none' },
  window: { type: 'boolean', default: false },
  verbose: { type: 'boolean' },
});
const autoscaler = oneOf('autoscaler', values.autoscaler, [
  'none',
  'karpenter',
  'cluster-autoscaler',
] as const);
const seeds = Array.from({ length: Number(values.seeds) }, (_, i) => Number(values.seed) + i);

for (const delayHours of values.hours.split(',').map(Number)) {
  const results: LateResult[] = [];
  for (const seed of seeds) {
    const scenario = { seed, nodes: Number(values.nodes), autoscaler, delayHours, hasWindow: values.window };
    results.push(await playLateApproval(scenario, values.verbose ? console.log : () => undefined));
    console.log(JSON.stringify({ ...scenario, ...results.at(-1) }));
  }
  const sum = (name: keyof LateResult): number =>
    results.reduce((total, each) => total + Number(each[name]), 0);
  const share = Math.round((100 * sum('delivered')) / sum('promised'));
  console.log(
    `After ${delayHours} hours: ${sum('isApproved')} of ${seeds.length} approved, ${sum('hasStarted')} started, ${share} % of the saving delivered`,
  );
}
