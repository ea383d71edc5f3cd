import { abort } from './abort.ts';
import { agent } from './agent.ts';
import { apply } from './apply.ts';
import { backup } from './backup.ts';
import { check } from './check.ts';
import type { Command } from './command.ts';
import { commit } from './commit.ts';
import { copyData } from './copy-data.ts';
import { doctor } from './doctor.ts';
import { drain } from './drain.ts';
import { explain } from './explain.ts';
import { firstKey } from './first-key.ts';
import { install, uninstall } from './install.ts';
import { network } from './network.ts';
import { pause } from './pause.ts';
import { plan } from './plan.ts';
import { prices } from './prices.ts';
import { restore } from './restore.ts';
import { resume } from './resume.ts';
import { rollback } from './rollback.ts';
import { serve } from './serve.ts';
import { show } from './show.ts';
import { snapshot } from './snapshot.ts';
import { status } from './status.ts';
import { sweep } from './sweep.ts';
import { callGraph } from './tools/call-graph.ts';
import { delays } from './tools/delays.ts';
import { workload } from './tools/workload.ts';
import { verify } from './verify.ts';
import { watch } from './watch.ts';

/** The commands by task, in the order in which they are listed. */
export const COMMAND_GROUPS: Readonly<Record<string, Readonly<Record<string, Command>>>> = {
  'Plan (changes nothing):': { plan, show, explain, snapshot, check, prices },
  'Apply a plan:': { doctor, apply, drain, status, watch, pause, resume, commit, rollback, abort, verify },
  'Run in the cluster:': { install, uninstall, agent, sweep },
  'Serve the API:': { serve, 'first-key': firstKey, backup, restore, 'copy-data': copyData },
  'Measure the network and generate input:': { network, delays, 'call-graph': callGraph, workload },
};

export const COMMANDS: ReadonlyMap<string, Command> = new Map(
  Object.values(COMMAND_GROUPS).flatMap(Object.entries),
);
