import type { Kube } from '../cluster/kube.ts';
import { requireJournal, takeOverJournal } from '../execute/executing.ts';
import { approvalOf } from '../execute/journal/approval.ts';
import type { Journal } from '../execute/journal/journal.ts';
import type { Lease } from '../execute/journal/lease.ts';
import type { Consent } from '../execute/nodes/remove-unused.ts';
import { commandFault } from '../execute/run-policy/command-fault.ts';
import {
  commandsOf,
  type RunPolicyValues,
  removalCommand,
  runPolicyOf,
} from '../execute/run-policy/run-policy.ts';
import { Failure } from '../terminal/failure.ts';
import type { Terminal } from '../terminal/terminal.ts';

export const CONSENT_FLAGS = { yes: { type: 'boolean', short: 'y' } } as const;

/** @throws Failure unless the user confirms, at the prompt or with `--yes` */
export async function requireYes(
  question: string,
  isGiven: boolean | undefined,
  terminal: Terminal,
): Promise<void> {
  if (!isGiven && !(await terminal.confirm(question)))
    throw new Failure('not confirmed; pass --yes to skip the prompt');
}

/**
 * The stored settings of a run, with this command's overrides. A journal can hold shell commands, and write access
 * to it must not mean running them here, so the user has to confirm them.
 */
export function consented(
  values: RunPolicyValues & { readonly yes?: boolean | undefined },
  terminal: Terminal,
): (kube: Kube, lease: Lease) => Promise<Journal> {
  return async (kube, lease) => {
    const { runSpec } = await requireJournal(kube);
    const before = runSpec.runPolicy ?? {};
    const runPolicy = runPolicyOf(values, before);
    const commands = commandsOf(runPolicy).filter(
      (each) => ![values.health, values.emptied, values.open].includes(each),
    );
    const removal = removalCommand(runPolicy);
    const { drain, idle = [] } = approvalOf(runSpec);
    const nodes = removal && commands.includes(removal) ? [...drain, ...idle] : [];
    const question = [
      `The run in ${kube.title} has stored commands: ${commands.join('; ')}`,
      ...(nodes.length > 0 ? [`It removes these nodes: ${nodes.join(', ')}`] : []),
      'Run them on this machine?',
    ].join('\n');
    if (commands.length > 0 && !values.yes && !(await terminal.confirm(question)))
      throw new Failure(
        `the run's stored commands were not confirmed (${commands.join('; ')}); pass --yes to run them on this machine`,
      );
    const fault = removal && commandFault(removal);
    if (fault)
      throw new Failure(`the run's --emptied cannot start on this machine, so pass another; ${fault}`, 2);
    const journal = await takeOverJournal(kube, lease);
    if (JSON.stringify(runPolicy) !== JSON.stringify(before)) await journal.amend(runPolicy);
    return journal;
  };
}

export const CLEANUP_FLAGS = { ...CONSENT_FLAGS, emptied: { type: 'string' } } as const;
export const CLEANUP_HELP = `  --emptied COMMAND    remove unused nodes that the run added with --open COMMAND
  -y, --yes            use the run's stored --emptied command without confirmation`;

/** The command with which `rollback` and `abort` remove the nodes that a run opened. One from the journal needs consent. */
export function cleanupCommand(
  { runSpec: { runPolicy } }: Journal,
  values: RunPolicyValues & { readonly yes?: boolean | undefined },
  terminal: Terminal,
  cluster = 'the cluster',
): string | Consent | undefined {
  if (values.emptied !== undefined) return removalCommand(runPolicyOf(values));
  const command = removalCommand(runPolicy);
  if (command === undefined || values.yes) return command;
  return async (nodes) =>
    (await terminal.confirm(
      `Remove the run's new nodes ${nodes.join(', ')} from ${cluster} with: ${command}?`,
    ))
      ? command
      : undefined;
}
