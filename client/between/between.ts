import { setTimeout as sleep } from 'node:timers/promises';
import { counted } from '../../src/model/values/counted.ts';
import type { RunContext } from '../execute/context.ts';
import { slotGroups } from '../execute/journal/journal.ts';
import { pause } from '../execute/journal/paused.ts';
import { ofSlot, tell } from '../execute/status/events.ts';
import { durationText } from './duration.ts';
import { illness } from './health.ts';
import type { Terms } from './run-policy.ts';
import { soak } from './soak.ts';
import { nextOpening, parseWindow, type Window } from './window.ts';

const LOOK_MS = 1_000;
/** How often somebody who rests looks whether a pause is wished. */
const WISH_MS = 10_000;

/** What a run does while no slot is under way. All that can stop it pauses it, with the reason. */
export class Between {
  readonly #context: RunContext;
  readonly #terms: Terms;
  /** Whether nothing has happened since somebody said that all is well. */
  #isWell = false;

  constructor(context: RunContext) {
    this.#context = context;
    this.#terms = context.journal.commission.terms ?? {};
  }

  /** Once a slot is done: does it do well? Interrupted, it is asked anew. @throws Paused */
  async afterSlot(): Promise<void> {
    const { journal, kube, say } = this.#context;
    const { slot, proved = 0 } = journal.progress;
    const { soak: milliseconds = 0, health, healthQuery } = this.#terms;
    if (slot === proved || (milliseconds === 0 && (health ?? healthQuery) === undefined)) return;
    if (milliseconds > 0) {
      say(`Soaking slot ${slot} for ${durationText(milliseconds)}`);
      await this.#wait('soak', milliseconds);
      const groups = slotGroups(journal.underWay);
      const fault = await soak(kube, groups, (signal) => this.#rest(milliseconds, signal));
      if (fault !== undefined) await this.#fail(`after slot ${slot}, ${fault}`);
    }
    await this.#assertWell();
    await journal.write({ proved: slot });
  }

  /** Until the next slot may begin. @throws Paused */
  async beforeSlot(): Promise<void> {
    const { journal, ask } = this.#context;
    const { slot } = journal.progress;
    const { moves } = journal.commission.slots[slot];
    if (ask !== undefined && !(await ask(`Start slot ${slot + 1} with ${counted(moves.length, 'moves')}?`)))
      await pause(journal, `slot ${slot + 1} was not confirmed`);
    await this.#windowOpens();
    if (!this.#isWell) await this.#assertWell();
    this.#isWell = false;
  }

  async #windowOpens(): Promise<void> {
    const windows = (this.#terms.windows ?? []).map((text) => parseWindow(text, 'UTC') as Window);
    if (windows.length === 0) return;
    const opening = nextOpening(windows, Date.now());
    const left = opening - Date.now();
    if (left <= 0) return;
    this.#isWell = false;
    this.#context.say(
      `Waiting for the maintenance window, which opens in ${durationText(left)} (${new Date(opening).toLocaleString()})`,
    );
    await this.#wait('window', left);
    await this.#rest(left);
  }

  async #assertWell(): Promise<void> {
    const { journal, lease } = this.#context;
    const { run, slot } = journal.progress;
    const why = await illness(this.#terms, { RESTOW_RUN: run, RESTOW_SLOTS_DONE: String(slot) });
    // Ctrl-C ends the command, too, which says nothing about health.
    lease.assert();
    if (why !== undefined) await this.#fail(why);
    this.#isWell = true;
  }

  /** Pauses, and says so also where the workloads of the last slot are looked at. */
  async #fail(why: string): Promise<never> {
    const { journal } = this.#context;
    await tell(this.#context, ofSlot(slotGroups(journal.underWay), 'Paused', why));
    return pause(journal, why);
  }

  /** Says in the journal what is waited for. */
  #wait(what: 'soak' | 'window', milliseconds: number): Promise<void> {
    const until = new Date(Date.now() + milliseconds).toISOString();
    return this.#context.journal.write({ waits: { for: what, until } });
  }

  /** With the lease kept, until the time is over or the signal comes. @throws Paused when somebody wishes it */
  async #rest(milliseconds: number, signal?: AbortSignal): Promise<void> {
    const { journal, lease } = this.#context;
    // By the clock of the wall: a machine that slept has not missed the window.
    const end = Date.now() + milliseconds;
    for (let asked = Date.now(); Date.now() < end && !signal?.aborted; ) {
      lease.assert();
      if (Date.now() - asked > WISH_MS) {
        if (await journal.isPauseWished()) await pause(journal, 'a pause was requested');
        asked = Date.now();
      }
      await sleep(Math.min(LOOK_MS, end - Date.now()), undefined, signal && { signal }).catch(
        () => undefined,
      );
    }
  }
}
