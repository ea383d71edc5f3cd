/**
 * Limits the evictions of new pods that have missed the scheduling gate. Such an eviction helps while an API server
 * has yet to load the binding. Behind a webhook that removes gates, it would repeat without end.
 */
import type { Pod } from 'kubernetes-types/core/v1';
import { youngestUnsteered } from '../decide/ungated.ts';
import { Stuck } from '../groups/errors.ts';
import type { Group } from '../groups/group.ts';
import type { Stage, Step } from '../groups/step.ts';
import { isGated } from '../objects/pods.ts';
import { GATE_TIMEOUT_MS, MISSING_GATE_HINT } from './gate.ts';

/** A try evicts all of a group's pods that have missed the gate. */
const MAX_TRIES = 20;
/** Each pause is this much longer than the last, so that the tries span `GATE_TIMEOUT_MS`. */
const BACKOFF_STEP_MS = 360;
/** With several API servers, this many tries are no sign of a fault. */
const USUAL_TRIES = 4;
const CAUSE = `new pods lack the scheduling gate. ${MISSING_GATE_HINT}`;

interface Tries {
  readonly group: Group;
  readonly count: number;
  readonly lastAt: number;
  readonly isExhausted: boolean;
  /** The first try since the group last had a gated pod. */
  firstAt: number | undefined;
}

/** The tries of one batch, through all its stages. */
export class GateMisses {
  readonly #byController = new Map<string, Tries>();
  readonly #say: (line: string) => void;
  #hasLogged = false;

  constructor(say: (line: string) => void) {
    this.#say = say;
  }

  /** Whether the group must remove its extra replicas by scaling down, without further evictions. */
  isExhausted({ controller }: Group): boolean {
    return this.#byController.get(controller.uid)?.isExhausted ?? false;
  }

  /** A gated pod shows that the gate can work, and restarts the group's timeout. */
  observe({ controller }: Group, pods: readonly Pod[]): void {
    const tries = this.#byController.get(controller.uid);
    if (tries && pods.some(isGated)) tries.firstAt = undefined;
  }

  /** Holds a try back until its pause is over. Later stages need no pause, because they wait for a quiet group. */
  dueSteps(group: Group, stage: Stage, steps: readonly Step[]): readonly Step[] {
    const tries = this.#byController.get(group.controller.uid);
    const isEarly = tries && performance.now() < tries.lastAt + tries.count * BACKOFF_STEP_MS;
    return isEarly && stage === 'arrive' ? steps.filter((step) => !evictsUngated(group, step)) : steps;
  }

  /** Counts a try, if the performed steps include one. @throws Stuck after the last try of an arrival */
  record(group: Group, stage: Stage, performed: readonly Step[]): void {
    if (!performed.some((step) => evictsUngated(group, step))) return;
    const now = performance.now();
    const {
      count: earlier = 0,
      firstAt = now,
      lastAt = now,
    } = this.#byController.get(group.controller.uid) ?? {};
    const count = earlier + 1;
    // A pod that is Ready at once makes each try slow, so time counts too. The evicted pod dates from the previous try.
    const isExhausted = count >= MAX_TRIES || lastAt - firstAt >= GATE_TIMEOUT_MS;
    this.#byController.set(group.controller.uid, { group, count, firstAt, lastAt: now, isExhausted });
    if (isExhausted && stage === 'arrive') throw this.#failure(group);
    if (count <= USUAL_TRIES || this.#hasLogged) return;
    this.#hasLogged = true;
    this.#say(`Waiting for ${group.title}: ${CAUSE}`);
  }

  /** Blames every group that keeps missing the gate, or a drain would repeat the tries for each in turn. */
  #failure(group: Group): Stuck {
    const peers = [...this.#byController.values()]
      .filter((tries) => tries.group !== group && tries.count > USUAL_TRIES && tries.firstAt !== undefined)
      .map((tries) => tries.group);
    const more = peers.length > 0 ? ` and ${peers.length} more` : '';
    return new Stuck(`${group.title}${more}: ${CAUSE}`).blaming({ group, peers });
  }
}

function evictsUngated(group: Group, step: Step): boolean {
  return (
    group.method === 'scale' &&
    step.do === 'evict' &&
    youngestUnsteered(group.podMoves, [step.pod], 1).length > 0
  );
}
