import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError } from '../../cluster/api-error.ts';
import type { Kube } from '../../cluster/kube.ts';
import { Failure } from '../../terminal/failure.ts';
import { createLease, findLease, isHeld, LEASES, type LeaseObject, microTime, SELF } from './lease-object.ts';

const NAME = 'restow-run';
const DURATION_S = 30;
/** From one question to the next, however long the answer takes. */
const RENEW_MS = 5_000;
/** Before the lease ends for others, whatever their clocks say. */
const DEADLINE_MS = 20_000;
/** For how long an API server that does not answer is waited for. */
const TIMEOUT_MS = 300_000;
const AGAIN_MS = 1_000;

/** Somebody else works now: nothing may be written any more. */
export class LeaseLost extends Error {
  override name = 'LeaseLost';
}

/** The lease was not renewed in time, and nobody knows yet whether it is still ours: nothing may be written until `regain`. */
export class Away extends Error {
  override name = 'Away';
}

/** The user wants it to stop. What is under way stays as it is, and is written down. */
export class Interrupted extends Error {
  override name = 'Interrupted';
}

/**
 * Who may change the cluster. One at a time: others wait until it has not been renewed for 30 seconds. It stops nobody by itself, so each
 * write asks `assertHeld` as it leaves, and each holder has a number, `epoch`, that the objects it changes carry and that is tested.
 */
export class Lease {
  readonly epoch: number;
  readonly #kube: Kube;
  #object: LeaseObject;
  #renewed: Moment;
  #renewing: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #outages = 0;
  #isLost = false;
  #isInterrupted = false;

  private constructor(kube: Kube, object: LeaseObject, asked: Moment) {
    this.#kube = kube;
    this.#object = object;
    this.#renewed = asked;
    this.epoch = object.spec.leaseTransitions ?? 0;
    this.#timer = setTimeout(() => this.#keep(), RENEW_MS);
  }

  /**
   * @param kube for the lease alone: renewals must not wait behind other requests
   * @param isForced take it from whoever has it: the user says that it is dead
   * @throws Failure when another has it
   */
  static async take(kube: Kube, isForced: boolean): Promise<Lease> {
    const asked = now();
    const known = await findLease(kube, NAME);
    // Two that begin at once: the second is told that it exists.
    if (known === undefined) return new Lease(kube, await createLease(kube, NAME, specOf(1)), asked);
    const { holderIdentity, leaseTransitions = 0 } = known.spec;
    if (isHeld(known, DURATION_S) && !isForced)
      throw new Failure(
        `${holderIdentity} holds the run's lease. If that client has crashed, use --take-over`,
      );
    // Carries the resource version that was read: of two that take over, one gets a conflict.
    const taken = await kube.replace<LeaseObject>(`${LEASES}/${NAME}`, {
      ...known,
      spec: specOf(leaseTransitions + 1),
    });
    return new Lease(kube, taken, asked);
  }

  /** Waits for the lease of a crashed client to expire. Returns early when its holder proves to be alive. */
  static async awaitExpiry(kube: Kube, say: (line: string) => void): Promise<void> {
    const first = await findLease(kube, NAME);
    if (!isHeld(first, DURATION_S)) return;
    say(`Waiting up to ${DURATION_S} s for the lease of ${first?.spec.holderIdentity} to expire`);
    for (let known = first; isHeld(known, DURATION_S) && known?.spec.renewTime === first?.spec.renewTime; ) {
      await sleep(AGAIN_MS);
      known = await findLease(kube, NAME);
    }
  }

  /** Milliseconds since a client last renewed or released the lease. */
  static async idleTime(kube: Kube): Promise<number> {
    return Date.now() - (Date.parse((await findLease(kube, NAME))?.spec.renewTime ?? '') || 0);
  }

  /** Whether a client is at work, as far as one can see from outside. */
  static async isTaken(kube: Kube): Promise<boolean> {
    return isHeld(await findLease(kube, NAME), DURATION_S);
  }

  /** `EPOCH` or, after so many outages, `EPOCH-OUTAGES`: whoever opened the gates meanwhile has not seen this name. */
  get term(): string {
    return this.#outages === 0 ? `${this.epoch}` : `${this.epoch}-${this.#outages}`;
  }

  /** Whether it is surely ours: a process that was stopped for a while and wakes up knows that it may not be. */
  get isHeld(): boolean {
    return !this.#isLost && since(this.#renewed) < DEADLINE_MS;
  }

  /** As each write leaves. @throws LeaseLost or Away */
  assertHeld(): void {
    if (this.#isLost) throw new LeaseLost('another client has taken over the run');
    if (!this.isHeld) throw new Away('the lease was not renewed in time');
  }

  /** Before each look at what is to be done next. @throws LeaseLost, Away or Interrupted */
  assert(): void {
    this.assertHeld();
    this.#assertWanted();
  }

  #assertWanted(): void {
    if (this.#isInterrupted) throw new Interrupted('interrupted');
  }

  /** From now on `assert` throws; to tidy up, what is done does not ask it. */
  interrupt(): void {
    this.#isInterrupted = true;
  }

  /**
   * Waits until it is renewed. That it can be, at the version that we left, proves that nobody else has had it in between.
   * @throws LeaseLost when somebody had, or nobody has answered for five minutes; Interrupted
   */
  async regain(): Promise<void> {
    if (!this.isHeld) this.#outages++;
    for (const begin = now(); ; await sleep(AGAIN_MS)) {
      this.#assertWanted();
      await this.#renew();
      if (this.#isLost) return this.assertHeld();
      if (this.isHeld) return;
      if (since(begin) > TIMEOUT_MS)
        throw new LeaseLost(`the API server has not responded for ${TIMEOUT_MS / 60_000} minutes`);
    }
  }

  /** After work that has left no time for anything else, such as planning. @throws LeaseLost or Interrupted */
  async hold(): Promise<void> {
    if (!this.isHeld) await this.regain();
    this.assert();
  }

  /**
   * Lets others have it.
   * @param isOver nothing is left to be done: it is deleted. Until then it stays, for the number of its next holder to be another
   */
  async release(isOver: boolean): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    await this.#renewing;
    const { resourceVersion } = this.#object.metadata;
    const path = `${LEASES}/${NAME}`;
    const free = { ...this.#object, spec: { ...specOf(this.epoch), holderIdentity: '' } };
    // Only while it is still ours. If nobody answers, it runs out by itself.
    const released = isOver
      ? this.#kube.delete(path, { preconditions: { resourceVersion } })
      : this.#kube.replace(path, free);
    await released.catch(() => undefined);
  }

  async #keep(): Promise<void> {
    const asked = now();
    await this.#renew();
    if (this.#timer === undefined || this.#isLost) return;
    this.#timer = setTimeout(() => this.#keep(), Math.max(0, RENEW_MS - since(asked)));
  }

  /** One at a time: two would be taken for two holders. */
  #renew(): Promise<void> {
    this.#renewing ??= this.#renewOnce().finally(() => {
      this.#renewing = undefined;
    });
    return this.#renewing;
  }

  async #renewOnce(isAgain = false): Promise<void> {
    const asked = now();
    try {
      const renewed = { ...this.#object, spec: specOf(this.epoch) };
      this.#object = await this.#kube.replace<LeaseObject>(`${LEASES}/${NAME}`, renewed);
      this.#renewed = asked;
    } catch (error) {
      // Anything but a conflict may pass.
      if (!(error instanceof ApiError) || !error.isOutdated) return;
      await this.#lookWhose();
      if (!this.#isLost && !isAgain) await this.#renewOnce(true);
    }
  }

  /** A conflict is another holder, or an earlier renewal of ours whose answer was lost. */
  async #lookWhose(): Promise<void> {
    try {
      const known = await findLease(this.#kube, NAME);
      const isOurs =
        known?.metadata.uid === this.#object.metadata.uid && known?.spec.leaseTransitions === this.epoch;
      if (known !== undefined && isOurs) this.#object = known;
      else this.#isLost = true;
    } catch {
      // It is asked again with the next renewal.
    }
  }
}

/** By two clocks: one stands still while the machine sleeps, the other can be set. */
interface Moment {
  readonly steady: number;
  readonly wall: number;
}

function now(): Moment {
  return { steady: performance.now(), wall: Date.now() };
}

/** Milliseconds, rather too many. */
function since({ steady, wall }: Moment): number {
  return Math.max(performance.now() - steady, Date.now() - wall);
}

function specOf(epoch: number) {
  return {
    holderIdentity: SELF,
    leaseDurationSeconds: DURATION_S,
    renewTime: microTime(),
    leaseTransitions: epoch,
  };
}
