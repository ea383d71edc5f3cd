import { setTimeout as sleep } from 'node:timers/promises';
import { snapshotDigest } from '../../src/model/canonical.ts';
import { collect } from '../cluster/collect.ts';
import type { Connection, Kube } from '../cluster/kube.ts';
import { read } from '../cluster/source.ts';
import { Gatekeeper } from '../execute/act/gatekeeper.ts';
import { Journal } from '../execute/journal/journal.ts';
import { currentMinimums } from '../execute/nodes/retention.ts';
import { unsupported } from '../execute/plan/capabilities.ts';
import { NetworkMonitor } from '../network/measure/monitor.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { AgentConfig } from './config.ts';
import { SNAPSHOT_SENT } from './counters.ts';
import { Orders } from './orders.ts';
import { withMinimums, withPolicy } from './policy.ts';
import { Service } from './service.ts';

/** After trouble, and while somebody else is to do something. */
const PAUSE_MS = 10_000;
/** Also a service that does not wait for plans is not to be asked without end. */
const BREATH_MS = 1_000;
/** A service takes a deployment that it has not heard of for a day for abandoned. */
const CONFIRM_MS = 3_600_000;

/** The one agent of a cluster that talks to the service: tells it what the cluster is like, and carries out what it was given. */
export class Agent {
  readonly #kube: Kube;
  readonly #config: AgentConfig;
  readonly #service: Service;
  readonly #orders: Orders;
  readonly #say: (line: string) => void;
  readonly #network: NetworkMonitor | undefined;
  #sent: { digest: string; at: number } | undefined;

  constructor(kube: Kube, connection: Connection, config: AgentConfig, terminal: Terminal) {
    this.#kube = kube;
    this.#config = config;
    this.#say = terminal.say;
    this.#network = config.network && new NetworkMonitor(kube, config.network, terminal);
    this.#service = new Service(config.service, terminal.env['RESTOW_API_KEY']);
    this.#orders = new Orders(kube, connection, config, this.#service, terminal);
  }

  /** Until the signal ends it. */
  async work(signal: AbortSignal): Promise<void> {
    // Without a sample, an agent that never uploads would raise no alert.
    SNAPSHOT_SENT.value ??= 0;
    const tell = async () => {
      // What a slot is in the middle of is nothing to make plans of.
      const journal = await Journal.read(this.#kube);
      if (journal?.progress.stage === undefined) await this.#send();
      return this.#config.snapshotSeconds * 1000;
    };
    const obey = async () => {
      const outcome = await this.#orders.next(signal);
      // Nothing can be approved until the service knows what a plan has made of the cluster.
      if (outcome === 'ended') await this.#send(true);
      return outcome === 'waiting' ? PAUSE_MS : BREATH_MS;
    };
    // A service has no plans for what it has never heard of.
    const rest = await this.#attempt(tell, signal);
    await Promise.all([this.#repeat(tell, signal, rest), this.#repeat(obey, signal, 0)]);
  }

  /** @param isNews also when nothing has changed */
  async #send(isNews = false): Promise<void> {
    const seen = read(await collect(this.#kube), this.#config.prices, 'the cluster');
    const { policy } = this.#config;
    // The agent sweeps, too, so only the admission policy can be missing.
    const ungated = await (await Gatekeeper.of(this.#kube, { unguarded: true })).objection();
    const minimums = await currentMinimums(this.#kube, seen.collected, this.#say);
    const allowed = withPolicy(
      withMinimums(seen, minimums),
      policy,
      unsupported(seen, { ungated, adopt: policy.adopt ?? false }),
    );
    const snapshot = (await this.#network?.addTo(allowed)) ?? allowed;
    const digest = await snapshotDigest(snapshot);
    const { digest: last, at = 0 } = this.#sent ?? {};
    if (!isNews && last === digest && Date.now() - at < CONFIRM_MS) return;
    await this.#service.send(snapshot);
    this.#sent = { digest, at: Date.now() };
    SNAPSHOT_SENT.value = Math.floor(Date.now() / 1000);
  }

  /** @param step returns how long to rest after it @param rest before the first */
  async #repeat(step: () => Promise<number>, signal: AbortSignal, rest: number): Promise<void> {
    for (let next = rest; !signal.aborted; next = await this.#attempt(step, signal))
      await sleep(next, undefined, { signal }).catch(() => undefined);
  }

  /** Whatever goes wrong is said, and to be tried again. */
  #attempt(step: () => Promise<number>, signal: AbortSignal): Promise<number> {
    return step().catch((error: Error) => {
      if (!signal.aborted) this.#say(`Warning: ${error.message}`);
      return PAUSE_MS;
    });
  }
}
