import { setTimeout as sleep } from 'node:timers/promises';
import type { Kube } from '../../cluster/kube.ts';
import { isSweeperAlive } from '../journal/sweeper-lease.ts';
import { gateApi } from './gate.ts';

/** What the user says about gates. */
export interface GateWishes {
  /** New copies are to be made by us, also where the API server could gate them. */
  readonly adopt?: boolean | undefined;
  /** Gates are to be armed although nobody would open them if this client died. */
  readonly unguarded?: boolean | undefined;
}

const NOBODY =
  'without a sweeper for its namespace: run `kubectl restow sweep --every 10` in the cluster or `kubectl restow install --image IMAGE`, or accept the risk with --unguarded';

/** After an outage sweepers need as long as we do to be heard of again. */
const BACK_MS = 15_000;

/** Says whether new pods may wait behind the gate, which is asked anew before each slot. */
export class Gatekeeper {
  /** Where the API server has admission policies; undefined: it has none, or ours is not installed. */
  readonly api: string | undefined;
  readonly #kube: Kube;
  readonly #wishes: GateWishes;
  #wasGuarded = false;

  private constructor(kube: Kube, api: string | undefined, wishes: GateWishes) {
    this.#kube = kube;
    this.api = api;
    this.#wishes = wishes;
  }

  static async of(kube: Kube, wishes: GateWishes): Promise<Gatekeeper> {
    return new Gatekeeper(kube, await gateApi(kube), wishes);
  }

  /** @returns why a slot that begins now can't gate pods, as `without …`; undefined when it can */
  async objection(namespaces: readonly string[] = []): Promise<string | undefined> {
    return this.#wishes.adopt ? 'with --adopt' : this.riskOf(namespaces);
  }

  /** The same for a slot that was begun behind the gate: whatever the user says now, it needs it. */
  async riskOf(namespaces: readonly string[] = []): Promise<string | undefined> {
    if (this.api === undefined) return 'without admission policies';
    return this.#wishes.unguarded || (await this.#isGuarded(namespaces)) ? undefined : NOBODY;
  }

  async #isGuarded(namespaces: readonly string[]): Promise<boolean> {
    const end = performance.now() + (this.#wasGuarded ? BACK_MS : 0);
    for (;;) {
      this.#wasGuarded = await isSweeperAlive(this.#kube, namespaces);
      if (this.#wasGuarded || performance.now() >= end) return this.#wasGuarded;
      await sleep(1000);
    }
  }
}
