import { counted } from '../../src/model/counted.ts';
import { SLOTS_TAKEN_BACK } from '../agent/counters.ts';
import { Between } from '../between/between.ts';
import { type Collected, collect } from '../cluster/collect.ts';
import type { Kube } from '../cluster/kube.ts';
import { withNetwork } from '../cluster/network.ts';
import { read } from '../cluster/source.ts';
import { Failure } from '../terminal/failure.ts';
import type { Hands } from './act/act.ts';
import type { Gatekeeper } from './act/gatekeeper.ts';
import { type Patience, settleAll } from './control-loop.ts';
import { returned } from './decide/recreate/undo-report.ts';
import type { Stage } from './decide/step.ts';
import { Overruled, Stuck } from './errors.ts';
import type { Journal, UnderWay } from './journal/journal.ts';
import type { Lease } from './journal/lease.ts';
import { pause } from './journal/paused.ts';
import { cordon, uncordon } from './nodes/cordon.ts';
import { type Group, groupsOf } from './plan/group.ts';
import { brokenBy } from './plan/slot-check.ts';
import { within } from './session.ts';
import { ofNodes, ofSlot, tell } from './status/events.ts';
import { settled } from './wait/termination.ts';
import { detached } from './wait/volumes.ts';
import { withoutEnding } from './wait/withdrawn-copies.ts';

export interface Tools {
  readonly kube: Kube;
  readonly lease: Lease;
  readonly journal: Journal;
  readonly gatekeeper: Gatekeeper;
  readonly patience: Patience;
  readonly say: (line: string) => void;
  /** Asks a person before each slot; absent when nobody wants to be asked. */
  readonly ask?: ((question: string) => Promise<boolean>) | undefined;
}

/** Carries out a run from where its journal says that it is. */
export class Run {
  readonly #tools: Tools;
  readonly #most: number;

  /** @param most slots to be carried out before it pauses */
  constructor(tools: Tools, most = Number.POSITIVE_INFINITY) {
    this.#tools = tools;
    this.#most = most;
  }

  get #id(): string {
    return this.#tools.journal.progress.run;
  }

  /**
   * Slot by slot to the end.
   * @param known what the plan was judged on: if that is only just over, the first slot is, too
   * @throws Paused
   */
  async carryOut(known?: Collected): Promise<void> {
    const { journal, say } = this.#tools;
    const { slots } = journal.commission;
    const between = new Between(this.#tools);
    await this.finishSlot();
    await between.afterSlot();
    for (let done = 0; journal.progress.slot < slots.length; done++) {
      if (done >= this.#most) return this.#pause(`asked to carry out ${counted(this.#most, 'slots')}`);
      if (done > 0 && (await journal.isPauseWished())) return this.#pause('somebody asked for it');
      await between.beforeSlot();
      const { slot } = journal.progress;
      say(`Slot ${slot + 1} of ${slots.length}: ${counted(slots[slot].moves.length, 'moves')}`);
      await this.#begin(slot, done === 0 && known?.isFresh ? known : await collect(this.#tools.kube));
      await this.finishSlot();
      // Taken back, it begins anew in another way.
      while (journal.progress.slot === slot) {
        await this.#begin(slot, await collect(this.#tools.kube));
        await this.finishSlot();
      }
      await between.afterSlot();
    }
  }

  /** What is under way is brought to its end: forward, or back as far as old copies are still there. */
  async finishSlot(isUndone = false): Promise<void> {
    const { journal, gatekeeper } = this.#tools;
    const { underWay, progress } = journal;
    if (underWay === undefined || progress.stage === undefined) return;
    const stage = isUndone ? 'undo' : progress.stage;
    const risk = underWay.isGated ? await gatekeeper.riskOf() : undefined;
    if (risk !== undefined)
      return this.#pause(`slot ${progress.slot + 1} lets pods wait, and can't go on ${risk}`);
    const known = this.#collected;
    this.#collected = undefined;
    try {
      await within(this.#tools, underWay, known, (hands, open) => this.#go(hands, open, underWay, stage));
    } catch (error) {
      if (!(error instanceof Stuck)) throw error;
      await tell(this.#tools, ofSlot(underWay.groups, 'Paused', error.message));
      return this.#pause(error.message);
    }
  }

  /** Judges the slot on the cluster of now, and writes down what is about to be done before any of it is. */
  async #begin(slot: number, known: Collected): Promise<void> {
    const { journal, gatekeeper, lease } = this.#tools;
    const { slots, options, prices, network = {} } = journal.commission;
    const collected = await withoutEnding(this.#tools, known);
    const { snapshot } = read(collected, prices, 'the cluster');
    const [broken, ...others] = brokenBy([slots[slot]], withNetwork(snapshot, network), options);
    if (broken !== undefined) {
      const more = others.length > 0 ? ` (and ${others.length} more)` : '';
      return this.#pause(`the plan no longer fits the cluster: ${broken.message}${more}`);
    }
    const groups = await this.#groups(slot, collected, await gatekeeper.objection());
    await lease.hold();
    this.#collected = collected;
    await journal.write({ stage: 'arrive' }, { groups, isGated: groups.some(({ way }) => way !== 'adopt') });
  }

  async #groups(slot: number, collected: Collected, ungated: string | undefined): Promise<Group[]> {
    const { journal, lease } = this.#tools;
    try {
      const { moves } = journal.commission.slots[slot];
      return groupsOf(moves, `${this.#id}/${lease.epoch}.${slot}`, collected, ungated, this.#contested);
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      return this.#pause(error.message);
    }
  }

  /** Uids of Deployments whose replicas somebody else keeps setting. */
  readonly #contested = new Set<string | undefined>();
  /** The lists from which watches go on; used once. */
  #collected: Collected | undefined;

  /** @param open the gate */
  async #go(hands: Hands, open: () => Promise<void>, { groups }: UnderWay, from: Stage): Promise<void> {
    const { kube, journal, patience, say } = this.#tools;
    const { slot } = journal.progress;
    const { emptied } = journal.commission.slots[slot];
    if (from === 'undo') return this.#undo(hands, groups);
    if (from === 'arrive') {
      try {
        await cordon(kube, this.#id, emptied);
        await settleAll(hands, groups, 'arrive', patience);
      } catch (error) {
        if (!(error instanceof Stuck)) throw error;
        await this.#undo(hands, groups);
        await tell(this.#tools, ofSlot(groups, 'TakenBack', error.message));
        if (!(error instanceof Overruled)) return this.#pause(error.message);
        say(`${error.message}: we make its new copies ourselves`);
        this.#contested.add(error.deployment);
        return;
      }
      // From here on there is only forward.
      await journal.write({ stage: 'leave' });
    }
    await settleAll(hands, groups, 'leave', patience);
    await open();
    await settled(hands, groups, emptied);
    await detached(hands, emptied);
    await journal.write({ slot: slot + 1, stage: undefined });
    await tell(this.#tools, [
      ...ofSlot(groups, 'Moved'),
      ...ofNodes(emptied, 'Emptied', 'its replicas have moved; it stays cordoned'),
    ]);
  }

  /** New copies go, and the slot is as it was. */
  async #undo(hands: Hands, groups: readonly Group[]): Promise<void> {
    const { kube, journal, patience, say } = this.#tools;
    const { slot } = journal.progress;
    await journal.write({ stage: 'undo' });
    // What was recreated and goes back needs its old node.
    await uncordon(kube, this.#id, journal.commission.slots[slot].emptied);
    try {
      await settleAll(hands, groups, 'undo', patience);
    } catch (error) {
      if (!(error instanceof Stuck)) throw error;
      return this.#pause(`what had begun can't be taken back yet: ${error.message}`);
    }
    for (const line of returned(hands.pods.all, groups)) say(line);
    await journal.write({ stage: undefined }, null);
    SLOTS_TAKEN_BACK.add();
  }

  #pause(why: string): Promise<never> {
    return pause(this.#tools.journal, why);
  }
}
