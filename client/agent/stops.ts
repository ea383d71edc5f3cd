/** Carries the stop switch and the service's rejections into the agent's run. */

import { type ClaimedRun, ClaimKeeper, REVOKED } from '../claims/claim-keeper.ts';
import type { Service } from '../claims/service.ts';
import type { Kube } from '../cluster/kube.ts';
import { Journal } from '../execute/journal/journal.ts';
import { Ledger } from './ledger.ts';
import type { Order } from './ledger-format.ts';
import { isStopped, PAUSED, STOPPED } from './stop-switch.ts';

const STOP_CHECK_MS = 2_000;

/** Whether the service has withdrawn the plan, which stops its run as the stop switch does, but for good. */
export function isRejected({ hold, reason }: Order): boolean {
  return hold === 'Stopped' && reason !== STOPPED && reason !== PAUSED;
}

export class Stops {
  readonly #kube: Kube;
  readonly #ledger: Ledger;
  readonly claims: ClaimKeeper;

  constructor(kube: Kube, service: Service | undefined, say: (line: string) => void) {
    this.#kube = kube;
    this.#ledger = new Ledger(kube);
    this.claims = new ClaimKeeper(kube, service, say, (claimed) => this.#cancel(claimed, REVOKED));
  }

  /** Renews the claim and reads the switch in the background. @returns a function that ends this */
  watch(order: Order): () => void {
    const endRenewals = this.claims.watch(order);
    const watching = setInterval(async () => {
      if (await isStopped(this.#kube).catch(() => false)) await this.#cancel(order, STOPPED);
    }, STOP_CHECK_MS);
    return () => {
      endRenewals();
      clearInterval(watching);
    };
  }

  /** Why the run must stop now. After the last slot, a switch that is off again would only waste the finished moves. */
  async reason(order: Order, journal: Journal): Promise<string | undefined> {
    if (await this.claims.isRevoked(order, journal)) {
      await this.#cancel(order, REVOKED);
      return REVOKED;
    }
    if (await isStopped(this.#kube)) {
      await this.#cancel(order, STOPPED);
      return STOPPED;
    }
    const isAfterSlots = journal.progress.slot >= journal.runSpec.slots.length;
    if (isAfterSlots && (await this.#ledger.order())?.reason === STOPPED) {
      await Journal.noteStopSwitch(this.#kube, false);
      await this.#ledger.reopen();
    }
    return undefined;
  }

  /** Ends the run before its next slot or removal. If a write fails, the next check repeats it. */
  async #cancel({ run }: ClaimedRun, reason: string): Promise<void> {
    await this.#ledger.settle(run, 'failed', reason, undefined, { hold: 'Stopped' }).catch(() => undefined);
    const request =
      reason === STOPPED
        ? Journal.noteStopSwitch(this.#kube, true)
        : Journal.requestAction(this.#kube, 'pause');
    await request.catch(() => undefined);
  }
}
