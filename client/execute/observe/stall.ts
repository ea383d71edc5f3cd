import type { Deployment } from 'kubernetes-types/apps/v1';
import type { ApiError } from '../../cluster/api-error.ts';
import type { BatchContext } from '../context.ts';
import type { Observed, Stage } from '../decide/step.ts';
import { Stuck } from '../errors.ts';
import type { Group } from '../plan/group.ts';
import { budgetWaitReason, type WaitReason, waitReasonOf } from './blockers.ts';

/** So long without a step, and it is asked why. */
const STALL_MS = 5_000;

/** What a group waits for: asked while nothing can be done, and said once. */
export class Stall {
  readonly #batch: BatchContext;
  readonly #group: Group;
  readonly #stage: Stage;
  #asked = performance.now();
  #known: WaitReason | undefined;
  /** A disruption budget allows no eviction, however many are Ready. */
  isBlocked = false;

  constructor(batch: BatchContext, group: Group, stage: Stage) {
    this.#batch = batch;
    this.#group = group;
    this.#stage = stage;
  }

  /** What is known, to be added to what is said. */
  get reason(): string {
    return this.#known ? `: ${this.#known.why}` : '';
  }

  /**
   * @param acted when the last step was made
   * @param refusal of an eviction, by a disruption budget
   * @throws Stuck where there is no use in waiting
   */
  async ask(
    acted: number,
    observed: Observed,
    deployment: Deployment | undefined,
    refusal: ApiError | undefined,
  ): Promise<void> {
    const now = performance.now();
    if (now - Math.max(acted, this.#asked) < STALL_MS) return;
    const before = acted > this.#asked ? undefined : this.#known;
    this.#asked = now;
    const { kube, say } = this.#batch;
    const known = refusal
      ? await budgetWaitReason(kube, this.#group.namespace, refusal)
      : waitReasonOf(this.#batch, this.#group, this.#stage, observed, deployment);
    this.#known = known;
    // While it is, nothing is asked that could be refused.
    if (refusal !== undefined) this.isBlocked = known?.isLasting === true;
    if (known === undefined) return;
    const { title } = this.#group;
    // What is to be taken back goes all the same, but for a Deployment that must keep its size.
    const isHopeless = this.#stage !== 'undo' || observed.rollout !== undefined;
    // Asked twice: a controller that is busy takes its time to take back what it has said.
    if (known.isLasting && before?.isLasting && isHopeless) throw new Stuck(`${title}: ${known.why}`);
    if (known.why !== before?.why) say(`Waiting for ${title}: ${known.why}`);
  }
}
