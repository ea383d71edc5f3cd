/** Keeps the claim on a service's plan during its run, for the agent and for `restow apply --service`. */

import type { Kube } from '../cluster/kube.ts';
import { Journal } from '../execute/journal/journal.ts';
import { headline, reportOf } from '../execute/status/report.ts';
import { type ClaimEnd, ClaimLost, type Service } from './service.ts';

export const CLAIM_S = 300;
export const REVOKED = 'the service revoked the claim on the plan';
export const ENDED_IN_CLUSTER = 'the run was ended in the cluster';
const RENEW_MS = 30_000;
/** The service's answer stays current for this long, so that a run need not ask for each of many nodes. */
const CURRENT_MS = 1_000;

/** A run and its claim. Claim number 0 stands for a plan that no service knows. */
export interface ClaimedRun {
  readonly plan: string;
  readonly claim: number;
  readonly run: string;
}

export function progressText(journal: Journal | undefined): string {
  return journal === undefined ? 'starting' : headline(reportOf(journal, true, undefined));
}

export class ClaimKeeper {
  readonly #kube: Kube;
  readonly #service: Service | undefined;
  readonly #say: (line: string) => void;
  readonly #onRevoked: (claimed: ClaimedRun) => Promise<void>;
  #revokedRun: string | undefined;
  #nextRenewalAt = 0;

  constructor(
    kube: Kube,
    service: Service | undefined,
    say: (line: string) => void,
    onRevoked: (claimed: ClaimedRun) => Promise<void>,
  ) {
    this.#kube = kube;
    this.#service = service;
    this.#say = say;
    this.#onRevoked = onRevoked;
  }

  /** Renews the claim in the background. @returns a function that ends this */
  watch(claimed: ClaimedRun): () => void {
    const renewing = setInterval(async () => {
      await this.renew(claimed, progressText(await Journal.read(this.#kube).catch(() => undefined)));
    }, RENEW_MS);
    return () => clearInterval(renewing);
  }

  /** Asks the service whether the plan was rejected, unless it has just answered or hung. */
  async isRevoked(claimed: ClaimedRun, journal: Journal): Promise<boolean> {
    if (Date.now() >= this.#nextRenewalAt) await this.renew(claimed, progressText(journal));
    return this.#revokedRun === claimed.run;
  }

  /**
   * Renews the claim and reports progress. The run continues while the service is down, because an expired claim can
   * be renewed until another executor takes it.
   */
  async renew(claimed: ClaimedRun, progress: string, seconds = CLAIM_S): Promise<void> {
    const { plan, claim, run } = claimed;
    const askedAt = Date.now();
    try {
      if (claim > 0) await this.#service?.renew(plan, claim, seconds, progress);
      this.#nextRenewalAt = Date.now() + CURRENT_MS;
    } catch (error) {
      this.#say(`Warning: ${(error as Error).message}`);
      if (error instanceof ClaimLost) {
        this.#revokedRun = run;
        await this.#onRevoked(claimed);
      } else {
        // A service that hangs must not delay every slot and every node.
        const hasHung = Date.now() - askedAt > CURRENT_MS;
        this.#nextRenewalAt = Date.now() + (hasHung ? RENEW_MS : CURRENT_MS);
      }
    }
  }

  /** Ends the claim with the run's result. A revoked claim has none to record. */
  async end({ plan, claim }: ClaimedRun, result: ClaimEnd, reason: string | undefined): Promise<void> {
    try {
      if (claim > 0) await this.#service?.end(plan, claim, result, reason);
    } catch (error) {
      if (!(error instanceof ClaimLost)) throw error;
      this.#say(`Warning: ${error.message}`);
    }
  }
}
