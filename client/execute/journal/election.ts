import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { createLease, findLease, isHeld, LEASES, type LeaseObject, microTime, SELF } from './lease-object.ts';

/** How often whoever has won is to be heard of. */
const RENEW_MS = 10_000;
/** Then another takes over, well before anybody else finds that the duty is nobody's. */
const VACANT_S = 18;
const DURATION_S = 30;

/**
 * Which of several replicas has a duty, by a Lease of that name. For what does no harm when two do it for a moment, as clocks differ: who may
 * carry out a run is another lease, whose holder's number is tested by each write.
 */
export class Election {
  readonly #kube: Kube;
  readonly #name: string;

  readonly #annotations: Record<string, string>;

  /** @param annotations that the winner puts on the Lease */
  constructor(kube: Kube, name: string, annotations: Record<string, string> = {}) {
    this.#annotations = annotations;
    this.#kube = kube;
    this.#name = name;
  }

  /** Whether somebody has the duty and was heard of within the last 30 seconds. */
  async isDecided(accepts: (annotations: Record<string, string>) => boolean = () => true): Promise<boolean> {
    const lease = await findLease(this.#kube, this.#name);
    return isHeld(lease, DURATION_S) && accepts(lease?.metadata.annotations ?? {});
  }

  /** Whether nobody else has the duty. */
  async isOpen(): Promise<boolean> {
    return this.#isOpen(await findLease(this.#kube, this.#name));
  }

  /** Takes the duty, or says that one still has it. @returns false when another has it */
  async win(): Promise<boolean> {
    const known = await findLease(this.#kube, this.#name);
    return this.#isOpen(known) && this.#write(known, SELF);
  }

  /**
   * Works whenever it has the duty, until the signal ends it. An API server that does not answer takes nobody's duty away.
   * @param work ends soon after the signal that it gets
   */
  async serve(
    signal: AbortSignal,
    say: (line: string) => void,
    work: (signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    let term: { readonly end: AbortController; readonly work: Promise<void> } | undefined;
    const endTerm = async () => {
      term?.end.abort();
      await term?.work;
      term = undefined;
    };
    while (!signal.aborted) {
      const isWon = await this.win().catch((error: Error) => {
        say(`Warning: ${error.message}`);
        return term !== undefined;
      });
      if (!isWon) await endTerm();
      else if (term === undefined) {
        const end = new AbortController();
        term = { end, work: work(end.signal) };
      }
      await sleep(RENEW_MS, undefined, { signal }).catch(() => undefined);
    }
    await endTerm();
    await this.resign();
  }

  /** Lets another have it at once. If nobody answers, it runs out by itself. */
  async resign(): Promise<void> {
    const known = await findLease(this.#kube, this.#name).catch(() => undefined);
    if (known?.spec.holderIdentity === SELF) await this.#write(known, '').catch(() => undefined);
  }

  #isOpen(known: LeaseObject | undefined): boolean {
    return known?.spec.holderIdentity === SELF || !isHeld(known, VACANT_S);
  }

  /** Carries the resource version that was read: of two that are at it at once, one gets a conflict. */
  async #write(known: LeaseObject | undefined, holderIdentity: string): Promise<boolean> {
    const spec = { holderIdentity, leaseDurationSeconds: DURATION_S, renewTime: microTime() };
    try {
      if (known === undefined) await createLease(this.#kube, this.#name, spec, this.#annotations);
      else
        await this.#kube.replace(`${LEASES}/${this.#name}`, {
          ...known,
          metadata: { ...known.metadata, annotations: this.#annotations },
          spec,
        });
      return true;
    } catch (error) {
      if (error instanceof ApiError && error.status === 409) return false;
      throw error;
    }
  }
}
