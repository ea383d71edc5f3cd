import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Claims the command by a folder, which only one process can make, and then runs it: whoever is killed around it leaves either no claim, and it
 * has not begun, or one, and its exit code comes.
 */
const CLAIM_AND_RUN = `mkdir "$RESTOW_CLAIM" 2> /dev/null || exit 0
cd "$RESTOW_CLAIM" && echo $$ > pid && cd - > /dev/null
sh -c "$RESTOW_COMMAND" > "$RESTOW_CLAIM/output" 2>&1
echo $? > "$RESTOW_CLAIM/code~" && mv "$RESTOW_CLAIM/code~" "$RESTOW_CLAIM/code"`;

const LOOK_MS = 100;
const PREFIX = 'restow-commands-';

export interface Outcome {
  /** `unknown`: it had begun, and nothing is left that could say more. */
  readonly code: number | 'unknown';
  /** The last line that it printed. */
  readonly last: string;
}

/** Where commands that must not run twice are claimed: on this machine, until it is restarted. */
export class Claims {
  readonly #folder: string;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  static begin(): Claims {
    return new Claims(mkdtempSync(join(tmpdir(), PREFIX)));
  }

  /** @returns undefined when they were made on another machine, or are gone */
  static find(name: string): Claims | undefined {
    const folder = join(tmpdir(), basename(name));
    return name.startsWith(PREFIX) && existsSync(folder) ? new Claims(folder) : undefined;
  }

  get name(): string {
    return basename(this.#folder);
  }

  /**
   * Runs a command in a process that outlives us, or waits for the one that a client before us has begun. One that failed runs anew the next time.
   * @param key what it is for
   * @param assert throws when it is no longer to be waited for; the command goes on
   */
  async run(
    key: string,
    command: string,
    variables: Readonly<Record<string, string>>,
    assert: () => void,
  ): Promise<Outcome> {
    const claim = join(this.#folder, encodeURIComponent(key));
    const text = (name: string) =>
      existsSync(join(claim, name)) ? readFileSync(join(claim, name), 'utf8') : '';
    if (!existsSync(claim)) {
      const env = { ...process.env, ...variables, RESTOW_CLAIM: claim, RESTOW_COMMAND: command };
      const child = spawn('sh', ['-c', CLAIM_AND_RUN], { env, detached: true, stdio: 'ignore' });
      await new Promise((resolve, reject) => child.once('spawn', resolve).once('error', reject));
      child.unref();
    }
    const isUnderWay = () => text('code') === '' && (text('pid') === '' || isAlive(Number(text('pid'))));
    for (; isUnderWay(); await sleep(LOOK_MS)) assert();
    const code = text('code') === '' ? 'unknown' : Number(text('code'));
    const last = this.lastLine(key) ?? '';
    if (code !== 0 && code !== 'unknown') renameSync(claim, `${claim}.failed-${Date.now()}`);
    return { code, last };
  }

  /** The last line that a command has printed so far. */
  lastLine(key: string): string | undefined {
    const file = join(this.#folder, encodeURIComponent(key), 'output');
    return existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').at(-1) : undefined;
  }

  end(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
