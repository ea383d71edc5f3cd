import { setTimeout as sleep } from 'node:timers/promises';
import type { Kube } from '../../cluster/kube.ts';
import { isSweeperAlive } from '../journal/sweeper-lease.ts';
import { gateApi } from './gate.ts';

/** The flags that control scheduling gates. */
export interface GateOptions {
  /** Move by adoption, even where the API server could gate pods. */
  readonly adopt?: boolean | undefined;
  /** Move by scaling, even where pods could be copied. */
  readonly scale?: boolean | undefined;
  /** Gate pods even if no sweeper would release them after a crash. */
  readonly unguarded?: boolean | undefined;
}

const NO_SWEEPER =
  'without a sweeper for its namespace: run `kubectl restow sweep --every 10` in the cluster or `kubectl restow install --image IMAGE`, or accept the risk with --unguarded';

/** After an API outage, a sweeper needs this long to renew its lease. */
const SWEEPER_RECOVERY_MS = 15_000;

/**
 * Decides before each batch whether pods may be gated. That needs the admission policy, and a sweeper that
 * would release the gated pods if this client crashed.
 */
export class Gatekeeper {
  /** The API path of admission policies; undefined when the server has none, or ours is not installed. */
  readonly api: string | undefined;
  readonly #kube: Kube;
  readonly #options: GateOptions;
  #wasSweeperAlive = false;

  private constructor(kube: Kube, api: string | undefined, options: GateOptions) {
    this.#kube = kube;
    this.api = api;
    this.#options = options;
  }

  static async of(kube: Kube, options: GateOptions): Promise<Gatekeeper> {
    return new Gatekeeper(kube, await gateApi(kube), options);
  }

  get prefersScale(): boolean {
    return this.#options.scale === true;
  }

  /** @returns why a new batch cannot gate pods, as a phrase such as `without …`; undefined when it can */
  async objection(namespaces: readonly string[] = []): Promise<string | undefined> {
    return this.#options.adopt ? 'with --adopt' : this.riskOf(namespaces);
  }

  /** Like `objection`, for a batch that already gates pods. `--adopt` cannot change its method any more. */
  async riskOf(namespaces: readonly string[] = []): Promise<string | undefined> {
    if (this.api === undefined) return 'without admission policies';
    return this.#options.unguarded || (await this.#hasSweeper(namespaces)) ? undefined : NO_SWEEPER;
  }

  /** Whether a sweeper covers the namespaces. One that was alive at the last check gets time to recover. */
  async #hasSweeper(namespaces: readonly string[]): Promise<boolean> {
    const deadline = performance.now() + (this.#wasSweeperAlive ? SWEEPER_RECOVERY_MS : 0);
    for (;;) {
      this.#wasSweeperAlive = await isSweeperAlive(this.#kube, namespaces);
      if (this.#wasSweeperAlive || performance.now() >= deadline) return this.#wasSweeperAlive;
      await sleep(1000);
    }
  }
}
