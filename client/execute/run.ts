import { counted } from '../../src/model/values/counted.ts';
import { RunGates } from '../between/run-gates.ts';
import type { Collected } from '../cluster/collect.ts';
import { moveBatch } from './batch.ts';
import type { RunContext } from './context.ts';
import { CannotStart, Conflict, Irreplaceable, Overruled, Rejected, Stuck } from './errors.ts';
import { slotGroups } from './journal/journal.ts';
import { pause } from './journal/paused.ts';
import { openNodes } from './nodes/open-nodes.ts';
import { whileReopening } from './nodes/reopen.ts';
import { poolsOf, shield } from './nodes/shield.ts';
import { podKey } from './observe/lookup.ts';
import { approvalOf, movesOf } from './plan/approval.ts';
import { type Group, groupsOf, needsGate } from './plan/group.ts';
import { maySkip, startRemedy } from './plan/skip-workload.ts';
import { type Batch, Reconciler } from './reconcile.ts';
import { withSession } from './session.ts';
import { recordEvents, workloadEvents } from './status/events.ts';

/** Batches that may be undone in a row before the run pauses. */
const MAX_CONFLICTS = 5;
const MAX_CULPRITS = 20;

/** Applies a plan from where its journal stands: reconcile, open nodes, move one batch, repeat. */
export class Run {
  readonly #context: RunContext;
  readonly #maxSlots: number;
  readonly #reconciler: Reconciler;
  #conflicts = 0;
  #hasSkippedWorkload = false;
  #announcedSlot: number | undefined;

  /** @param maxSlots slots to apply before pausing */
  constructor(context: RunContext, maxSlots = Number.POSITIVE_INFINITY) {
    this.#context = context;
    this.#maxSlots = maxSlots;
    this.#reconciler = new Reconciler(context);
  }

  /**
   * Applies the remaining slots.
   * @param known the listing of the cluster that the plan was just validated against
   * @throws Paused
   */
  carryOut(known?: Collected): Promise<void> {
    return whileReopening(this.#context, () => this.#applySlots(known));
  }

  async #applySlots(known?: Collected): Promise<void> {
    const { journal } = this.#context;
    const gates = new RunGates(this.#context);
    await this.finishSlot();
    await openNodes(this.#context, []);
    const first = journal.progress.slot;
    // The slot that has passed the run gates, such as the maintenance window.
    let admittedSlot: number | undefined;
    for (let listing = known; ; listing = undefined) {
      await gates.afterSlot();
      const { slot } = journal.progress;
      const { slots } = journal.runSpec;
      if (slot < slots.length && admittedSlot !== slot) {
        if (slot - first >= this.#maxSlots)
          return this.#pause(`reached the --slots limit of ${counted(this.#maxSlots, 'slots')}`);
        if (slot > first) await this.#pauseIfRequested();
        await gates.beforeSlot();
        admittedSlot = slot;
      }
      const next = await this.#reconciler.next(listing);
      if (next === 'finished') return gates.afterSlot();
      if (next === 'again') {
        await this.#pauseIfRequested();
        admittedSlot = undefined;
      } else if (admittedSlot === slot) await this.#beginBatch(next);
    }
  }

  /** Completes the batch that is under way, or undoes it as far as its originals still exist. */
  async finishSlot(isUndone = false, known?: Collected): Promise<void> {
    const { journal, gatekeeper } = this.#context;
    const { underWay, progress } = journal;
    if (underWay === undefined || progress.stage === undefined) return;
    const stage = isUndone ? 'undo' : progress.stage;
    // An undo only removes what the run has added, so it needs no sweeper.
    const risk =
      underWay.isGated && stage !== 'undo'
        ? await gatekeeper.riskOf(underWay.groups.map(({ namespace }) => namespace))
        : undefined;
    if (risk !== undefined)
      return this.#pause(`slot ${progress.slot + 1} gates pods and cannot continue ${risk}`);
    try {
      await withSession(this.#context, underWay, known, (batch, disarmGate) =>
        moveBatch(this.#context, batch, underWay, stage, disarmGate),
      );
      this.#conflicts = 0;
    } catch (error) {
      if (!(error instanceof Stuck)) throw error;
      await this.#recordCulprit(error);
      if (error instanceof Conflict && this.#shouldRetry(error)) return;
      if (journal.runSpec.approval?.drainPolicy?.evictsRest && stage !== 'undo')
        return this.#giveUp(underWay.groups, error);
      if (error instanceof CannotStart && (await this.#skipsWorkload(underWay.groups, error))) return;
      await recordEvents(this.#context, workloadEvents(underWay.groups, 'Paused', error.message));
      return this.#pause(error.message);
    }
  }

  /** Leaves the first workload that cannot start where it is. A second one points to a fault of the cluster. */
  async #skipsWorkload(groups: readonly Group[], error: CannotStart): Promise<boolean> {
    const { journal, say } = this.#context;
    const { group } = error.blame;
    const workload = this.#workloadOf(group);
    if (group === undefined || workload === undefined) return false;
    const skips = !this.#hasSkippedWorkload && (await maySkip(this.#context, groups, workload));
    if (skips) {
      this.#hasSkippedWorkload = true;
      this.#reconciler.refused.set(group.controller.uid, error.message);
      this.#reconciler.undone++;
      say(`Leaving ${group.title} where it is: ${error.message}`);
    }
    say(startRemedy(error, workload, approvalOf(journal.runSpec)));
    return skips;
  }

  #workloadOf(group: Group | undefined): string | undefined {
    const pod = `${group?.namespace}/${group?.errands[0]?.name}`;
    return movesOf(this.#context.journal.runSpec.slots).find((move) => podKey(move) === pod)?.workload;
  }

  /** Removes the copies of a stuck batch, and leaves the pods of its culprit to the evictions. */
  async #giveUp(groups: readonly Group[], { blame, message }: Stuck): Promise<void> {
    await this.finishSlot(true);
    for (const { controller } of blame.group ? [blame.group] : groups)
      this.#reconciler.refused.set(controller.uid, message);
    this.#conflicts = 0;
    this.#context.say(`Evicting instead of moving: ${message}`);
  }

  /** The agent plans around the culprits of a failed run. */
  async #recordCulprit(error: Stuck): Promise<void> {
    const { journal } = this.#context;
    const { group, node, isNodeAtFault } = error.blame;
    // Other conflicts are routine, and say nothing about the next run.
    const isRoutine =
      error instanceof Conflict && !(error instanceof Rejected || error instanceof Irreplaceable);
    if (isRoutine || (group ?? node) === undefined) return;
    const workload = this.#workloadOf(group);
    const culprit = { workload, node, isNodeAtFault, why: error.message.slice(0, 300) };
    const approval = approvalOf(journal.runSpec);
    await journal.revise(
      error instanceof Rejected && node
        ? { approval: { ...approval, avoid: [...(approval.avoid ?? []), node] } }
        : {},
      { culprits: [...(journal.progress.culprits ?? []), culprit].slice(-MAX_CULPRITS) },
    );
  }

  /** Journals the batch before its first write to a workload, and then applies it. */
  async #beginBatch({ moves, collected, ungated, members }: Batch): Promise<void> {
    const { kube, journal, lease, say } = this.#context;
    const { run, slot, moved = 0, batches = 0 } = journal.progress;
    const { slots } = journal.runSpec;
    if (this.#announcedSlot !== slot)
      say(`Slot ${slot + 1} of ${slots.length}: ${counted(slots[slot].moves.length, 'moves')}`);
    this.#announcedSlot = slot;
    const rest = movesOf(slots.slice(slot));
    const involved = new Set(rest.flatMap(({ from, to }) => [from, to]));
    await shield(kube, run, poolsOf(involved, collected.all('Node')));
    // A real node differs from its catalogue entry, so after opening one the batch is validated again.
    if (
      await openNodes(
        this.#context,
        slots[slot].moves.slice(moved).map(({ to }) => to),
      )
    )
      return;
    const groups = groupsOf(
      moves,
      `${run}/${lease.epoch}.${batches}`,
      collected,
      ungated,
      this.#reconciler.contested,
    ).map((group) => members.describe(group));
    const earlier = moved > 0 ? slotGroups(journal.underWay) : [];
    await journal.write(
      { stage: 'arrive', batches: batches + 1 },
      { groups, earlier, isGated: groups.some(needsGate) },
    );
    await this.finishSlot(false, collected);
  }

  /** Whether the run continues after an undone batch. Records the cause, so that the next repair avoids it. */
  #shouldRetry(conflict: Conflict): boolean {
    const { journal, say } = this.#context;
    if (conflict instanceof Overruled) this.#reconciler.contested.add(conflict.deployment);
    else if (journal.runSpec.approval?.isStrict) return false;
    else if (conflict instanceof Irreplaceable)
      this.#reconciler.refused.set(conflict.controller, conflict.message);
    else if (++this.#conflicts >= MAX_CONFLICTS) return false;
    this.#reconciler.undone++;
    say(
      `Undid the moves in progress: ${conflict.message}${conflict instanceof Overruled ? '. Switching to adoption' : ''}`,
    );
    return true;
  }

  async #pauseIfRequested(): Promise<void> {
    if (await this.#context.journal.isPauseRequested()) await this.#pause('a pause was requested');
  }

  #pause(why: string): Promise<never> {
    return pause(this.#context.journal, why);
  }
}
