import { type ChildProcess, execFile } from 'node:child_process';
import { MAX_TEST_SECONDS } from './protocol.ts';

/** Frees the node if the collector or the peer disappears. */
const TIMEOUT_MS = (MAX_TEST_SECONDS + 15) * 1000;

interface Run {
  readonly child: ChildProcess;
  readonly output: Promise<string>;
  readonly test: string | undefined;
}

/** Runs one iperf3 at a time, as sender or receiver, however many collectors there are. */
export class Iperf {
  readonly #endpoint: string[];
  #run: Run | undefined;

  constructor(address: string, port: number) {
    this.#endpoint = ['--bind', address, '--port', `${port}`];
  }

  /** Resolves once a server listens for one test. */
  receive(test: string): Promise<void> {
    const { child, output } = this.#start(['--server', '--one-off', '--forceflush'], test);
    return new Promise((resolve, reject) => {
      // iperf3 prints its banner after it has opened the port.
      child.stdout?.once('data', () => resolve());
      output.then(() => reject(new Error('iperf3 exited before it listened')), reject);
    });
  }

  /** @returns bits per second at the receiver, without the first second of TCP slow start */
  async send(address: string, seconds: number): Promise<number> {
    if (!Number.isInteger(seconds) || seconds < 1 || seconds > MAX_TEST_SECONDS)
      throw new Error(`a bandwidth test takes 1 to ${MAX_TEST_SECONDS} seconds`);
    const options = `--json --omit 1 --time ${seconds} --length 32K --connect-timeout 5000`.split(' ');
    const report = JSON.parse(await this.#start(['--client', address, ...options]).output);
    const rate = report.end?.sum_received?.bits_per_second;
    if (report.error || !(rate > 0)) throw new Error(`iperf3: ${report.error ?? 'no data arrived'}`);
    return rate;
  }

  async release(test: string): Promise<void> {
    if (this.#run?.test === test) await this.stop();
  }

  async stop(): Promise<void> {
    this.#run?.child.kill('SIGKILL');
    await this.#run?.output.catch(() => undefined);
  }

  #start(args: readonly string[], test?: string): Run {
    if (this.#run) throw new Error('another bandwidth test is running on this node');
    const { promise: output, resolve, reject } = Promise.withResolvers<string>();
    const limits = { timeout: TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
    const child = execFile('iperf3', [...args, ...this.#endpoint], limits, (error, stdout, stderr) => {
      this.#run = undefined;
      if (error?.code === 'ENOENT') reject(new Error('iperf3 is not installed'));
      else if (error && !stdout) reject(new Error(stderr.trim() || 'iperf3 did not finish'));
      else resolve(stdout);
    });
    this.#run = { child, output, test };
    return this.#run;
  }
}
