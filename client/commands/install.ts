import { readFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { agentConfig } from '../agent/config.ts';
import { isSweeperAlive } from '../agent/sweeper-lease.ts';
import { Kube } from '../cluster/kube.ts';
import { CONNECTION_FLAGS } from '../cluster/source.ts';
import { openAllGates } from '../execute/act/gate.ts';
import { Journal } from '../execute/journal/journal.ts';
import { hasPolicies, install as make, uninstall as remove } from '../install/apply.ts';
import { manifests, type Subject } from '../install/manifests.ts';
import { workloads } from '../install/workloads.ts';
import { Failure } from '../terminal/failure.ts';
import { readFlags, UsageError } from '../terminal/flags.ts';
import type { Command } from './command.ts';
import { requireYes } from './consent.ts';

const FLAGS = {
  ...CONNECTION_FLAGS,
  user: { type: 'string' },
  group: { type: 'string' },
  'service-account': { type: 'string' },
  'delete-nodes': { type: 'boolean' },
  image: { type: 'string' },
  agent: { type: 'string' },
  'dry-run': { type: 'boolean' },
  yes: { type: 'boolean', short: 'y' },
} as const;

const HELP = `  --dry-run            print what it is, and change nothing
  -y, --yes            do not ask
  --kubeconfig FILE, --context NAME  as kubectl has them`;

export const install: Command = {
  summary: 'Give a cluster the roles and the policy that runs need',
  help: `kubectl restow install [options]

Makes the namespace restow-system, roles for planning and for executing, and, where the API server knows such, the MutatingAdmissionPolicy
restow-gate, which does nothing until a run binds it. Needs an administrator.

  --user NAME          bind the roles to this user, too; or --group NAME
  --service-account NAMESPACE/NAME
  --delete-nodes       bind the role for \`apply --emptied karpenter\`, too
  --image IMAGE        run somebody there who lets pods go when a client dies: without, most moves are made another way. client/Dockerfile makes the image
  --agent FILE         with --image: run an agent, too, that carries out what is approved in a service (docs/agent.md)
${HELP}`,
  flags: FLAGS,
  async run(argv, terminal) {
    const { values } = readFlags(argv, FLAGS);
    const kube = new Kube(values);
    const subjects: Subject[] = [
      ...(values.user === undefined ? [] : [{ kind: 'User' as const, name: values.user }]),
      ...(values.group === undefined ? [] : [{ kind: 'Group' as const, name: values.group }]),
      ...(values['service-account'] === undefined ? [] : [accountOf(values['service-account'])]),
    ];
    const { image } = values;
    const agent = values.agent === undefined ? undefined : agentOf(values.agent);
    if (image === undefined && agent !== undefined) throw new UsageError('--agent needs --image');
    const objects = [
      ...manifests({
        hasPolicies: await hasPolicies(kube),
        subjects,
        mayDeleteNodes: values['delete-nodes'],
      }),
      ...(image === undefined ? [] : workloads({ image, agent })),
    ];
    if (values['dry-run']) {
      terminal.out(
        objects.map((object) => stringify(object, { aliasDuplicateObjects: false })).join('---\n'),
      );
      return 0;
    }
    await requireYes(`Install into ${kube.title}: ${titles(objects)}?`, values.yes, terminal);
    await make(kube, objects);
    terminal.say(`Installed: ${titles(objects)}`);
    if (image === undefined && !(await isSweeperAlive(kube)))
      terminal.say(
        'Nobody sweeps yet, so most moves will be made another way: install --image IMAGE, or kubectl restow sweep --every 10',
      );
    return 0;
  },
};

export const uninstall: Command = {
  summary: 'Take away what install gave',
  help: `kubectl restow uninstall [options]

${HELP}`,
  flags: FLAGS,
  async run(argv, terminal) {
    const { values } = readFlags(argv, FLAGS);
    const kube = new Kube(values);
    // Bindings have no subjects that would matter when they go.
    const objects = [
      ...manifests({ hasPolicies: await hasPolicies(kube), subjects: [{ kind: 'User', name: '-' }] }),
      ...workloads({ image: '-', agent: EVERY_RIGHT }),
    ];
    if (values['dry-run']) {
      terminal.out(`${titles(objects)}\n`);
      return 0;
    }
    const run = (await Journal.read(kube))?.progress.run;
    if (run !== undefined)
      throw new Failure(`the run ${run} is not finished: resume, rollback or abort it first`);
    await requireYes(`Remove from ${kube.title}: ${titles(objects)}?`, values.yes, terminal);
    // Bound to the policy of a later installation, they would gate pods again.
    await openAllGates(kube);
    terminal.say(`Removed: ${titles(await remove(kube, objects))}`);
    return 0;
  },
};

/** An agent whose roles are all that one may have. */
const EVERY_RIGHT = {
  config: { policy: { namespaces: [], adopt: true }, terms: { emptied: 'karpenter' as const } },
  text: '',
};

function agentOf(file: string) {
  return { config: agentConfig(file), text: readFileSync(file, 'utf8') };
}

function accountOf(text: string): Subject {
  const [namespace, name, ...rest] = text.split('/');
  if (!name || rest.length > 0) throw new UsageError(`--service-account is NAMESPACE/NAME, not ${text}`);
  return { kind: 'ServiceAccount', namespace, name };
}

function titles(objects: ReturnType<typeof manifests>): string {
  return objects.map(({ kind, metadata: { name } }) => `${kind} ${name}`).join(', ');
}
