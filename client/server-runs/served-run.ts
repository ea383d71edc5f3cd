/** A run of a server's plan under the command: it keeps the claim, obeys a rejection, and reports its end. */
import { setTimeout as sleep } from 'node:timers/promises';
import { recordFinished } from '../agent/run-result.ts';
import {
  CLAIM_S,
  type ClaimedRun,
  ClaimKeeper,
  ENDED_IN_CLUSTER,
  progressText,
  REVOKED,
} from '../claims/claim-keeper.ts';
import { outcomeOf, planOutcome, ROLLED_BACK } from '../claims/result.ts';
import { type ClaimEnd, ClaimLost, Outage, type Service } from '../claims/service.ts';
import type { Kube } from '../cluster/kube.ts';
import type { RunContext } from '../execute/context/context.ts';
import { Paused, pause } from '../execute/context/paused.ts';
import { endEarly, endRun } from '../execute/end-run.ts';
import { type ExecutionValues, execute } from '../execute/executing.ts';
import { Journal } from '../execute/journal/journal.ts';
import type { ServicePlan } from '../execute/journal/records.ts';
import { removeUnused } from '../execute/nodes/remove-unused.ts';
import type { Run } from '../execute/run.ts';
import { Failure } from '../terminal/failure.ts';
import { warner } from '../terminal/layout.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { type ServiceValues, serviceFor } from './connect.ts';
import { uploadCluster } from './upload.ts';

/** The longest claim that a server grants. A paused run has nobody to renew it. */
const PAUSED_CLAIM_S = 3_600;

/** The sweeper leaves the emptied nodes of a paused run cordoned, and the same command ends this pause. The journal stores it. */
export const UNREPORTED = 'the server has not got the result';
/** As long as a run waits for the API server. */
const PATIENCE_MS = 300_000;
const RETRY_MS = 5_000;

/** Repeats a request through an outage of the server. @throws Outage if that lasts */
async function patiently(ask: () => Promise<void>): Promise<void> {
  for (const end = performance.now() + PATIENCE_MS; ; await sleep(RETRY_MS))
    try {
      return await ask();
    } catch (error) {
      if (!(error instanceof Outage) || performance.now() > end) throw error;
    }
}

type Begin = Parameters<typeof execute>[2];
/** Takes a run as far as its last slot. */
type Work = (run: Run, context: RunContext) => Promise<void>;

export class ServedRun {
  readonly #kube: Kube;
  readonly #service: Service;
  readonly #claimed: ClaimedRun & ServicePlan;
  readonly #terminal: Terminal;
  readonly #keeper: ClaimKeeper;
  #isRevoked = false;
  /** Whether this command has begun the run, or taken it over. */
  #hasRun = false;
  /** Whether the server has the run's result. */
  #isReported = false;

  constructor(kube: Kube, service: Service, claimed: ClaimedRun & ServicePlan, terminal: Terminal) {
    this.#kube = kube;
    this.#service = service;
    this.#claimed = claimed;
    this.#terminal = terminal;
    this.#keeper = new ClaimKeeper(kube, service, terminal.say, async () => {
      this.#isRevoked = true;
      // The request also ends the waits between slots.
      await Journal.requestAction(kube, 'pause').catch(() => undefined);
    });
  }

  /** Asks the server what has become of the claim since the last client stopped. @throws Failure */
  async reattach(journal: Journal): Promise<void> {
    const { progress, runSpec } = journal;
    const { plan, claim, deployment } = this.#claimed;
    const record = await this.#service.record(plan);
    if (!record)
      throw new Failure(
        `this server or key does not know the plan ${plan} of ${deployment}. To end its run: kubectl restow abort`,
      );
    const state = record.claim?.number === claim ? record.state : undefined;
    // The result is sent before the journal is deleted.
    this.#isReported = (state === 'applied' || state === 'failed') && progress.slot >= runSpec.slots.length;
    if (this.#isReported) return;
    await this.#service.renew(plan, claim, CLAIM_S, progressText(journal)).catch((error: unknown) => {
      if (!(error instanceof ClaimLost)) throw error;
      if (state === 'claimed' || state === 'approved' || state === 'lapsed')
        throw new Failure(`another key has claimed the plan ${plan}. Use the key that began the run`);
      this.#isRevoked = true;
    });
  }

  /** As `execute`, followed by the end of the run and the upload. @returns the exit code */
  async execute(values: ExecutionValues & ServiceValues, begin: Begin, work: Work): Promise<0 | 1> {
    const endWatch = this.#isReported ? undefined : this.#keeper.watch(this.#claimed);
    const stopReason = async (journal: Journal): Promise<string | undefined> =>
      !this.#isReported && (await this.#keeper.isRevoked(this.#claimed, journal)) ? REVOKED : undefined;
    let code: 0 | 1;
    let isEnded = false;
    try {
      code = await execute({ ...values, stopReason }, this.#terminal, begin, async (run, context) => {
        this.#hasRun = true;
        await this.#carryOut(run, context, work, endWatch);
        isEnded = context.journal.isEnded;
      });
    } catch (error) {
      await this.#reportOpen((error as Error).message);
      throw error;
    } finally {
      endWatch?.();
    }
    await (isEnded ? this.upload(values) : this.#reportOpen());
    return code;
  }

  async #carryOut(run: Run, context: RunContext, work: Work, endWatch?: () => void): Promise<void> {
    const { journal } = context;
    try {
      if (!this.#isRevoked) {
        await work(run, context);
        return await endRun(context, async (shortfall) => {
          const { result, reason } = await planOutcome(
            context.kube,
            outcomeOf(journal.progress.isBack && ROLLED_BACK, shortfall),
            this.#claimed.toDrain,
            journal.runSpec.options.ignorePriorityBelow,
          );
          endWatch?.();
          await patiently(() => {
            context.lease.assert();
            return this.report(result, reason);
          }).catch((error: unknown) =>
            error instanceof Outage ? pause(journal, UNREPORTED) : Promise.reject(error),
          );
        });
      }
    } catch (error) {
      if (!(error instanceof Paused && this.#isRevoked)) throw error;
    }
    endWatch?.();
    context.say(`Stopped: ${REVOKED}`);
    await run.finishSlot(true);
    await removeUnused(context, undefined);
    await journal.write({ shortfall: REVOKED });
    await endEarly(context);
  }

  async report(result: ClaimEnd, reason: string | undefined): Promise<void> {
    if (!this.#isReported) await this.#keeper.end(this.#claimed, result, reason);
    this.#isReported = true;
  }

  /** Tells the server why the run has stopped without an end. */
  async #reportOpen(fault?: string): Promise<void> {
    if (this.#isReported || this.#isRevoked) return;
    let journal: Journal | undefined;
    try {
      journal = await Journal.read(this.#kube);
    } catch {
      // The run may still be open, so its claim is left to expire.
      return;
    }
    if (journal?.progress.run !== this.#claimed.run)
      return this.report(this.#hasRun ? 'failed' : 'released', fault ?? ENDED_IN_CLUSTER).catch(
        ({ message }: Error) => warner(this.#terminal)(message),
      );
    // Another client may be at work.
    if (!this.#hasRun) return;
    const { paused, waits } = journal.progress;
    const text =
      paused === undefined && waits?.for !== 'commit'
        ? `Interrupted${fault ? `: ${fault}` : ''}`
        : progressText(journal);
    await this.#keeper.renew(this.#claimed, text, PAUSED_CLAIM_S);
  }

  /** @throws Failure */
  async upload({ prices }: ServiceValues): Promise<void> {
    const { plan, deployment } = this.#claimed;
    await patiently(() =>
      uploadCluster(this.#kube, this.#service, plan, prices, warner(this.#terminal)),
    ).catch(({ message }: Error) => {
      throw new Failure(
        `the run has ended, but the cluster was not uploaded: ${message}. Upload a snapshot before you approve another plan`,
      );
    });
    this.#terminal.say(`Uploaded the cluster to ${deployment}`);
  }
}

/**
 * Continues the cluster's run to its end, under its claim if it applies a server's plan.
 * @throws Failure if that server is not named, because the plan may have been rejected
 */
export async function continueRun(
  kube: Kube,
  values: ExecutionValues & ServiceValues,
  terminal: Terminal,
  takeOver: Begin,
  work: Work,
): Promise<0 | 1> {
  const journal = await Journal.read(kube);
  const { run = '', servicePlan } = journal?.progress ?? {};
  if (!journal || !servicePlan)
    return execute(values, terminal, takeOver, async (each, context) => {
      await work(each, context);
      await endRun(context, (shortfall, isFromLoad) => recordFinished(context, { shortfall, isFromLoad }));
    });
  const { service } = serviceFor(values, servicePlan.deployment, terminal) ?? {};
  if (!service)
    throw new Failure(
      `the run applies the plan ${servicePlan.plan} of ${servicePlan.url}. Name that server with --service`,
      2,
    );
  const served = new ServedRun(kube, service, { ...servicePlan, run }, terminal);
  await served.reattach(journal);
  return served.execute(values, takeOver, work);
}

/**
 * Runs a command that gives the cluster's run up, and then tells the server whose plan it was. A server that is down
 * must not keep anybody from ending a run, so it is asked last.
 */
export async function giveUpRun(
  kube: Kube,
  values: ServiceValues,
  terminal: Terminal,
  reason: string,
  end: () => Promise<0 | 1>,
): Promise<0 | 1> {
  const { run = '', servicePlan } = (await Journal.read(kube))?.progress ?? {};
  if (!servicePlan) return end();
  const { service } = serviceFor(values, servicePlan.deployment, terminal) ?? {};
  const code = await end();
  if ((await Journal.read(kube))?.progress.run === run) return code;
  const advice = `Reject the plan ${servicePlan.plan} at ${servicePlan.url}, or its claim holds up others for up to an hour`;
  if (!service) {
    warner(terminal)(`Without --service, the server is not told. ${advice}.`);
    return code;
  }
  const served = new ServedRun(kube, service, { ...servicePlan, run }, terminal);
  await served.report('failed', reason).catch(({ message }: Error) => {
    throw new Failure(`the run has ended, but the server was not told: ${message}. ${advice}`);
  });
  await served.upload(values);
  return code;
}
