import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Claims the command by creating a folder, which only one process can do, and then runs it. A crash of the client
 * leaves either no claim and no command, or a claim that receives the exit code.
 */
const CLAIM_AND_RUN = `mkdir "$RESTOW_CLAIM" 2> /dev/null || exit 0
cd "$RESTOW_CLAIM" && echo $$ > pid && cd - > /dev/null
sh -c "$RESTOW_COMMAND" > "$RESTOW_CLAIM/output" 2>&1
echo $? > "$RESTOW_CLAIM/code~" && mv "$RESTOW_CLAIM/code~" "$RESTOW_CLAIM/code"`;

const POLL_MS = 100;
const PREFIX = 'restow-commands-';

export interface Outcome {
  /** `unknown` when the command started and its process died without an exit code. */
  readonly code: number | 'unknown';
  /** The last line that the command printed. */
  readonly last: string;
}

/** Records the commands that must not run twice, in a temporary folder of this machine. */
export class CommandLog {
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  static begin(): CommandLog {
    return new CommandLog(mkdtempSync(join(tmpdir(), PREFIX)));
  }

  /** @returns undefined when the folder is on another machine, or was deleted */
  static find(name: string): CommandLog | undefined {
    const folder = join(tmpdir(), basename(name));
    return name.startsWith(PREFIX) && existsSync(folder) ? new CommandLog(folder) : undefined;
  }

  get name(): string {
    return basename(this.folder);
  }

  /**
   * Runs a command in a detached process, or waits for the one that an earlier client started. A failed command runs
   * again at the next call.
   * @param key identifies the node
   * @param assert throws to end the wait; the command keeps running
   */
  async run(
    key: string,
    command: string,
    variables: Readonly<Record<string, string>>,
    assert: () => void,
  ): Promise<Outcome> {
    const claim = join(this.folder, encodeURIComponent(key));
    const readClaimFile = (name: string) =>
      existsSync(join(claim, name)) ? readFileSync(join(claim, name), 'utf8') : '';
    if (!existsSync(claim)) {
      const env = { ...process.env, ...variables, RESTOW_CLAIM: claim, RESTOW_COMMAND: command };
      const child = spawn('sh', ['-c', CLAIM_AND_RUN], { env, detached: true, stdio: 'ignore' });
      await new Promise((resolve, reject) => child.once('spawn', resolve).once('error', reject));
      child.unref();
    }
    const isRunning = () =>
      readClaimFile('code') === '' && (readClaimFile('pid') === '' || isAlive(Number(readClaimFile('pid'))));
    for (; isRunning(); await sleep(POLL_MS)) assert();
    const code = readClaimFile('code') === '' ? 'unknown' : Number(readClaimFile('code'));
    const last = this.lastLine(key) ?? '';
    if (code !== 0 && code !== 'unknown') renameSync(claim, `${claim}.failed-${Date.now()}`);
    return { code, last };
  }

  /** The last line that a command has printed so far. */
  lastLine(key: string): string | undefined {
    const file = join(this.folder, encodeURIComponent(key), 'output');
    return existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').at(-1) : undefined;
  }

  end(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
