import { setTimeout as sleep } from 'node:timers/promises';
import { durationText } from '../../execute/run-policy/duration-text.ts';
import { readDocument } from '../../input/files.ts';
import { Failure } from '../../terminal/failure.ts';
import { readFlags, UsageError } from '../../terminal/flags.ts';
import { untilStopped } from '../../terminal/stopped.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { duration, onlyFlags, required } from '../arguments.ts';
import { EMULATE_FLAGS, INTERFACE_FLAGS } from '../flags.ts';
import { readHosts } from '../inventory.ts';
import { runEmulation } from './emulator.ts';
import { readStatus } from './lock.ts';
import { HANDLE, phaseRules, setupRules } from './rules.ts';
import { readScenario } from './scenario.ts';
import { isEmulated, removeRules } from './tc.ts';

const LAST_PHASE_MS = 600_000;

function deviceOf(text: string | undefined): string {
  const device = required('interface', text);
  if (!/^\w[\w.-]{0,14}$/.test(device))
    throw new UsageError(`--interface must be a name such as eth0, not ${device}`);
  return device;
}

export async function emulate(argv: readonly string[], terminal: Terminal): Promise<0> {
  const { values, positionals } = readFlags(argv, EMULATE_FLAGS);
  if (positionals.length !== 1) throw new UsageError('emulate takes one file');
  const [file] = positionals;
  const device = deviceOf(values.interface);
  const hosts = values.nodes === undefined ? undefined : readHosts(readDocument(values.nodes), values.nodes);
  const scenario = readScenario(readDocument(file), file, required('node', values.node), hosts);
  const lastStart = 1000 * (scenario.phases.at(-1)?.startSeconds ?? 0);
  const milliseconds = values.for === undefined ? lastStart + LAST_PHASE_MS : duration('for', values.for);
  if (milliseconds <= lastStart)
    throw new UsageError(
      `--for ${values.for} ends before the last phase, which starts after ${lastStart / 1000}s`,
    );
  if (values['dry-run']) {
    const print = (seconds: number, rules: string[]) =>
      terminal.out(`# after ${seconds}s\n${rules.map((rule) => `tc ${rule}\n`).join('')}`);
    for (const [i, { startSeconds }] of scenario.phases.entries())
      print(startSeconds, i === 0 ? setupRules(device, scenario, '8000') : phaseRules(device, scenario, i));
    print(milliseconds / 1000, [`qdisc del dev ${device} root handle ${HANDLE}`]);
    return 0;
  }
  if (
    !values.yes &&
    !(await terminal.confirm(`Degrade traffic on ${device} for ${durationText(milliseconds)}?`))
  )
    throw new Failure('nothing was changed. Pass --yes to emulate, or --dry-run to see the commands.');
  if (process.platform !== 'linux') throw new Failure('emulation needs Linux');
  await runEmulation(device, scenario, milliseconds, untilStopped(), terminal.say);
  terminal.say(`${device}: restored`);
  return 0;
}

export async function status(argv: readonly string[], terminal: Terminal): Promise<0> {
  const device = deviceOf(onlyFlags(argv, INTERFACE_FLAGS).interface);
  const orphaned = `${device}: an interrupted emulation left its rules. Run: restow network clear --interface ${device}`;
  terminal.out(
    `${isEmulated(device) ? ((await readStatus(device)) ?? orphaned) : `${device}: no emulation`}\n`,
  );
  return 0;
}

export async function clear(argv: readonly string[], terminal: Terminal): Promise<0> {
  const device = deviceOf(onlyFlags(argv, INTERFACE_FLAGS).interface);
  const wasEmulated = removeRules(device);
  // The emulator exits when its qdisc is gone. Wait for that, so that the next one can start.
  for (let tries = 0; tries < 100 && (await readStatus(device)) !== undefined; tries++) await sleep(100);
  terminal.out(`${device}: ${wasEmulated ? 'restored' : 'no emulation'}\n`);
  return 0;
}
