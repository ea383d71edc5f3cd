import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { durationText } from '../../execute/run-policy/duration-text.ts';
import { lockInterface } from './lock.ts';
import { HANDLE, phaseRules, setupRules } from './rules.ts';
import type { Scenario } from './scenario.ts';
import { applyRules, isEmulated, refuseForeignQdisc, removeRules } from './tc.ts';

const POLL_MS = 500;

/** Waits until the emulator's pipe closes or the time is up, then deletes that run's qdisc. */
const WATCHDOG = `trap '' HUP INT TERM
timeout -s KILL "$2" cat
sleep 1
tc qdisc show dev "$1" | grep -Eq "htb ${HANDLE} root .*default (0x)?$3 " && tc qdisc del dev "$1" root handle ${HANDLE}`;

/** Applies the phases in turn, and restores the interface however the run ends. */
export async function runEmulation(
  device: string,
  scenario: Scenario,
  milliseconds: number,
  signal: AbortSignal,
  say: (text: string) => void,
): Promise<void> {
  let phase = 0;
  let start = performance.now();
  const elapsed = () => performance.now() - start;
  const status = () => describe(device, scenario, phase, milliseconds - elapsed());
  const lock = await lockInterface(device, status);
  let watchdog: ChildProcess | undefined;
  try {
    if (removeRules(device)) say(`Removed the rules of an interrupted emulation from ${device}.`);
    refuseForeignQdisc(device);
    // The default class's number identifies this run, so that a late watchdog spares the next one.
    const run = randomInt(0x8000, 0xffff).toString(16);
    watchdog = spawn(
      'sh',
      ['-c', WATCHDOG, 'restow-watchdog', device, `${Math.ceil(milliseconds / 1000) + 1}`, run],
      {
        detached: true,
        stdio: ['pipe', 'ignore', 'ignore'],
      },
    );
    await once(watchdog, 'spawn');
    applyRules(setupRules(device, scenario, run));
    start = performance.now();
    say(status());
    while (!signal.aborted && elapsed() < milliseconds && isEmulated(device)) {
      const next = 1000 * (scenario.phases[phase + 1]?.startSeconds ?? Number.POSITIVE_INFINITY);
      if (elapsed() < next)
        await sleep(Math.max(1, Math.min(POLL_MS, Math.min(next, milliseconds) - elapsed())));
      else {
        applyRules(phaseRules(device, scenario, ++phase));
        say(status());
      }
    }
  } finally {
    watchdog?.stdin?.destroy();
    watchdog?.unref();
    lock.unref();
    removeRules(device);
    lock.close();
  }
}

function describe(device: string, { peers, phases }: Scenario, phase: number, remaining: number): string {
  const { links, uplink } = phases[phase];
  return [
    `${device}: phase ${phase + 1} of ${phases.length}, expires in ${durationText(remaining)}`,
    ...(uplink === undefined ? [] : [`  uplink: ${uplink} Mbit/s`]),
    ...links.map(
      ({ microseconds, megabitsPerSecond: rate }, peer) =>
        `  to ${peers[peer].name}: +${microseconds / 1000} ms, ${rate === undefined ? 'unlimited' : `${rate} Mbit/s`}`,
    ),
  ].join('\n');
}
