import type { Deployment } from 'kubernetes-types/apps/v1';
import type { ApiError } from '../../cluster/api-error.ts';
import type { BatchContext } from '../context/context.ts';
import { Stuck } from '../groups/errors.ts';
import type { Group } from '../groups/group.ts';
import type { Observed, Stage } from '../groups/step.ts';
import { recoveringPeer } from '../guard/members.ts';
import { budgetWaitReason, hasRolloutFailed, type WaitReason, waitReasonOf } from './blockers.ts';

/** Look for the reason after this long without a step. */
const STALL_MS = 5_000;
/** After this many lines, a batch logs only the waits that are long or futile. */
const MOST_LINES = 10;
const LONG_MS = 180_000;

/** Diagnoses a group that makes no progress, and logs each reason once. */
export class Stall {
  readonly #batch: BatchContext;
  readonly #group: Group;
  readonly #stage: Stage;
  readonly #abandonsRollouts: boolean;
  #checkedAt = performance.now();
  #reason: WaitReason | undefined;
  #said: string | undefined;
  /** See `Observed`. */
  isBlocked = false;
  isRolloutStuck = false;

  constructor(batch: BatchContext, group: Group, stage: Stage, abandonsRollouts = false) {
    this.#batch = batch;
    this.#group = group;
    this.#stage = stage;
    this.#abandonsRollouts = abandonsRollouts;
  }

  /** The last known reason, as a suffix for an error message. */
  get reason(): string {
    return this.#reason ? `: ${this.#reason.why}` : '';
  }

  #recovery(): WaitReason | undefined {
    const peer = recoveringPeer(this.#batch, this.#group, this.#batch.kube.now);
    return peer && { why: `${peer.metadata?.name} has not recovered yet`, isLasting: false };
  }

  /**
   * Looks for the reason of a stall, at most once per `STALL_MS`.
   * @param lastStepAt when the last step was performed
   * @param refusal an eviction that a disruption budget refused
   * @throws Stuck when waiting is futile
   */
  async ask(
    lastStepAt: number,
    observed: Observed,
    deployment: Deployment | undefined,
    refusal: ApiError | undefined,
  ): Promise<void> {
    const now = performance.now();
    if (now - Math.max(lastStepAt, this.#checkedAt) < STALL_MS) return;
    const previous = lastStepAt > this.#checkedAt ? undefined : this.#reason;
    this.#checkedAt = now;
    const { kube } = this.#batch;
    const reason = refusal
      ? await budgetWaitReason(kube, this.#group.namespace, refusal)
      : (waitReasonOf(this.#batch, this.#group, this.#stage, observed, deployment) ?? this.#recovery());
    this.#reason = reason;
    // A blocked group sends no more evictions, so only a new refusal may change the flag.
    if (refusal !== undefined) this.isBlocked = reason?.isLasting === true || this.#stage === 'undo';
    if (reason === undefined) return;
    const { title } = this.#group;
    // The reason must be seen twice, because a busy controller is slow to clear an outdated condition.
    const isFutile = reason.isLasting && previous?.isLasting === true;
    const [isUndo, isRollout] = [this.#stage === 'undo', observed.rollout !== undefined];
    if (isUndo && isRollout && this.#givesUp(deployment, isFutile)) this.isRolloutStuck = true;
    // An undo proceeds despite lasting problems, unless a rollout forbids the scale-down.
    else if (isFutile && (!isUndo || isRollout)) throw new Stuck(`${title}: ${reason.why}`);
    this.#log(reason, now - lastStepAt);
  }

  /** An owner often fixes a rollout within minutes, and an undo then restores the count. Only `abort` cannot wait for that. */
  #givesUp(deployment: Deployment | undefined, isFutile: boolean): boolean {
    if (this.#abandonsRollouts) return isFutile || deployment?.spec?.paused === true;
    return isFutile && hasRolloutFailed(deployment);
  }

  #log({ why, isLasting }: WaitReason, waitedMs: number): void {
    const lines = this.#batch.loggedWaits ?? 0;
    if (why === this.#said || (lines >= MOST_LINES && waitedMs < LONG_MS && !isLasting)) return;
    this.#batch.loggedWaits = lines + 1;
    this.#said = why;
    this.#batch.say(`Waiting for ${this.#group.title}: ${why}`);
    if (lines + 1 === MOST_LINES)
      this.#batch.say('Further short waits are not logged. See kubectl restow status');
  }
}
