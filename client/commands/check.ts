import { recordAt } from '../../src/input/record.ts';
import { counted } from '../../src/model/counted.ts';
import { keptNodes } from '../../src/model/options/node-choice.ts';
import { byName } from '../../src/model/placement.ts';
import { PlanClaim } from '../../src/model/plan.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { assumedBy, CLUSTER_FLAGS, CLUSTER_HELP, seen, withPoolLabels } from '../cluster/source.ts';
import { PLANNER_FLAGS, PLANNER_HELP, plannerFor } from '../planner/planner.ts';
import { Failure } from '../terminal/failure.ts';
import { readFlags } from '../terminal/flags.ts';
import { formatOf, OUTPUT_FLAGS, OUTPUT_HELP } from '../terminal/format.ts';
import { warner } from '../terminal/layout.ts';
import type { Command } from './command.ts';
import { onePlan, planDocument } from './plan-file.ts';

const FLAGS = { ...CLUSTER_FLAGS, ...PLANNER_FLAGS, ...OUTPUT_FLAGS } as const;

export const check: Command = {
  summary: 'Check a plan against the cluster as it is now',
  help: `kubectl restow check PLAN [FILE...] [options]

PLAN is a saved plan, or - for standard input. FILE is a dump or a snapshot; the default is the
current cluster. The exit code is 1 if the plan breaks a rule.

${CLUSTER_HELP}
${PLANNER_HELP}
${OUTPUT_HELP}`,
  flags: FLAGS,
  async run(argv, terminal) {
    const { values, positionals } = readFlags(argv, FLAGS);
    const format = formatOf(values);
    const stated = claimFrom(onePlan(positionals.slice(0, 1)));
    const cluster = await seen(
      { ...values, files: positionals.slice(1) },
      assumedBy(stated),
      warner(terminal),
    );
    const { snapshot } = withPoolLabels(cluster, stated.options?.pools);
    const plan = claimed(stated, snapshot);
    const answer = await plannerFor(values, terminal.env).check({ snapshot, plan });
    terminal.out(
      format(answer, () => {
        if (answer.valid) return `The plan holds: ${counted(plan.slots.length, 'slots')}\n`;
        const broken = answer.violations.map(({ slot, message }) => `  slot ${slot}: ${message}`);
        return `${[`The plan breaks ${counted(answer.total, 'rules')}:`, ...broken].join('\n')}\n`;
      }),
    );
    return answer.valid ? 0 : 1;
  },
};

/** The moves and their options. What the plan says of a snapshot that was taken then is not asked of the one of now. */
function claimed({ slots, options }: PlanClaim, snapshot: Snapshot): PlanClaim {
  if (options === undefined) return { slots };
  const nodes = keptNodes(snapshot, options.keep?.nodes);
  // A plan made with --anonymize lists pools in the order of their pseudonyms.
  for (const pools of [options.pools, options.openable]) pools?.sort((a, b) => byName(a.name, b.name));
  return { slots, options: { ...options, ...(nodes.length > 0 && { keep: { nodes } }) } };
}

function claimFrom(file: string): PlanClaim {
  const { slots, options, assumptions } = planDocument(file);
  const parsed = PlanClaim.safeParse({
    slots: slots.map((slot) => ({ moves: recordAt(slot)['moves'] })),
    options,
    assumptions,
  });
  if (parsed.success) return parsed.data;
  const [{ path, message }] = parsed.error.issues;
  throw new Failure(`${file} is no plan: /${path.join('/')}: ${message}`, 2);
}
