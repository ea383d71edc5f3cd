import { randomBytes } from 'node:crypto';
import { countsOf } from '../../src/model/replicas/placement.ts';
import { workloadKey } from '../../src/model/snapshot.ts';
import { collect } from '../cluster/collect.ts';
import type { Connection, Kube } from '../cluster/kube.ts';
import { read } from '../cluster/source.ts';
import { execute, takenOver } from '../commands/executing.ts';
import type { RunContext } from '../execute/context.ts';
import { endRun } from '../execute/end-run.ts';
import { finish } from '../execute/finish.ts';
import { Journal } from '../execute/journal/journal.ts';
import type { Lease } from '../execute/journal/lease.ts';
import { removeUnused } from '../execute/nodes/remove-nodes.ts';
import { approvalOf, movesOf } from '../execute/plan/approval.ts';
import type { Run } from '../execute/run.ts';
import { headline, reportOf } from '../execute/status/report.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { AgentConfig } from './config.ts';
import { PLANS } from './counters.ts';
import { judge } from './judge.ts';
import { Ledger, type Order } from './ledger.ts';
import { noWay } from './no-way.ts';
import { ClaimLost, type Service } from './service.ts';

const CLAIM_S = 300;
const RENEW_MS = 30_000;

/** Carries out plans that a person has approved, one after the other. */
export class Orders {
  readonly #kube: Kube;
  readonly #ledger: Ledger;
  readonly #connection: Connection;
  readonly #config: AgentConfig;
  readonly #service: Service;
  readonly #terminal: Terminal;

  constructor(kube: Kube, connection: Connection, config: AgentConfig, service: Service, terminal: Terminal) {
    this.#kube = kube;
    this.#ledger = new Ledger(kube);
    this.#connection = connection;
    this.#config = config;
    this.#service = service;
    this.#terminal = terminal;
  }

  /**
   * What is to be done next, decided from what the cluster and the ledger have, so that another agent can go on where one has died.
   * @returns `ended`: a plan has come to its end; `waiting`: somebody else is to do something first
   */
  async next(signal: AbortSignal): Promise<'begun' | 'ended' | 'waiting'> {
    const order = await this.#ledger.order();
    const journal = await Journal.read(this.#kube);
    if (order === undefined) return journal === undefined ? this.#take(signal) : 'waiting';
    if (journal?.progress.run !== order.run) return this.#report(order);
    const { paused } = journal.progress;
    if (paused === undefined)
      return this.#work(order, takenOver, async (run, context) => {
        await run.carryOut();
        const moves = movesOf(context.journal.commission.slots).length;
        // The service books the whole promised saving for an applied plan, so a shortfall is a failure.
        await endRun(context, (shortfall) =>
          this.#ledger.settle(order.run, shortfall === undefined ? 'applied' : 'failed', shortfall, moves),
        );
      });
    if (order.result === undefined && (await journal.isPauseWished())) {
      await this.#renew(order, 'paused by a user in the cluster');
      return 'waiting';
    }
    // Nobody is there to decide. The next plan is made of what the cluster is like then.
    return this.#work(order, takenOver, async (run, context) => {
      await run.finishSlot(true);
      const { slot } = context.journal.progress;
      const done = `ended after ${slot} of ${journal.commission.slots.length} slots: ${paused}`;
      await this.#ledger.settle(
        order.run,
        'failed',
        order.reason ?? done,
        movesOf(journal.commission.slots).length,
      );
      await removeUnused(context, undefined);
      await finish(context);
    });
  }

  /** Waits for a plan, and begins it. */
  async #take(signal: AbortSignal): Promise<'begun' | 'ended' | 'waiting'> {
    const listed = await this.#service.approved(signal);
    const claim = listed && (await this.#service.claim(listed.id, CLAIM_S));
    if (listed === undefined || claim === undefined) return 'begun';
    const plan = await this.#service.plan(listed.id);
    const seen = read(await collect(this.#kube), this.#config.prices, 'the cluster');
    const judged = judge(plan, seen, this.#config, await this.#ledger.movedToday());
    const refusal =
      typeof judged === 'string'
        ? judged
        : await noWay(this.#kube, judged.commission, seen.collected, this.#config.policy);
    if (typeof judged === 'string' || refusal !== undefined) {
      this.#terminal.say(`Plan ${listed.id} refused: ${refusal}`);
      await this.#service.end(listed.id, claim, 'failed', refusal);
      PLANS.add({ result: 'refused' });
      return 'ended';
    }
    const run = randomBytes(4).toString('hex');
    const order = { plan: listed.id, claim, run, places: judged.places };
    await this.#ledger.begin(order, judged.moves);
    this.#terminal.say(`Plan ${listed.id} started as run ${run}`);
    const begin = (kube: Kube, { epoch }: Lease) =>
      Journal.begin(
        kube,
        { ...judged.commission, approval: { ...approvalOf(judged.commission), at: kube.now } },
        { run, epoch, slot: 0 },
      );
    return this.#work(order, begin, () => Promise.resolve());
  }

  /** With the claim renewed, and how far it is said. */
  async #work(
    order: Order,
    begin: (kube: Kube, lease: Lease) => Promise<Journal>,
    work: (run: Run, context: RunContext) => Promise<void>,
  ): Promise<'begun'> {
    const renewing = setInterval(async () => {
      const journal = await Journal.read(this.#kube).catch(() => undefined);
      await this.#renew(
        order,
        journal === undefined ? 'starting' : headline(reportOf(journal, true, undefined)),
      );
    }, RENEW_MS);
    try {
      await execute(this.#connection, this.#terminal, begin, work);
      return 'begun';
    } finally {
      clearInterval(renewing);
    }
  }

  /** A claim that has run out can still be renewed, as long as nobody else has made one: while the service is away, the run goes on. */
  async #renew({ plan, claim, run }: Order, far: string): Promise<void> {
    try {
      await this.#service.renew(plan, claim, CLAIM_S, far);
    } catch (error) {
      this.#terminal.say(`Warning: ${(error as Error).message}`);
      if (!(error instanceof ClaimLost)) return;
      // Somebody has rejected it there. The run stops before its next slot.
      await this.#ledger
        .settle(run, 'failed', 'the service revoked the claim on the plan')
        .catch(() => undefined);
      await Journal.wish(this.#kube, 'pause').catch(() => undefined);
    }
  }

  /** The run has ended, by us or by a person. */
  async #report(order: Order): Promise<'ended'> {
    const { plan, claim } = order;
    const isThere = order.result === undefined && (await this.#isThere(order));
    const { result = isThere ? 'applied' : 'failed', reason } = order;
    const said = reason ?? (result === 'failed' ? 'the run was ended in the cluster' : undefined);
    try {
      await this.#service.end(plan, claim, result, said);
    } catch (error) {
      if (!(error instanceof ClaimLost)) throw error;
      this.#terminal.say(`Warning: ${error.message}`);
    }
    await this.#ledger.end();
    PLANS.add({ result });
    this.#terminal.say(`Plan ${plan} ${result}${said ? `: ${said}` : ''}`);
    return 'ended';
  }

  /** Whether replicas are where the plan has them: a person may have gone on with the run. */
  async #isThere({ places }: Order): Promise<boolean> {
    const { snapshot } = read(await collect(this.#kube), this.#config.prices, 'the cluster');
    const now = new Map(snapshot.workloads.map((workload) => [workloadKey(workload), countsOf(workload)]));
    return Object.entries(places).every(([workload, nodes]) =>
      Object.entries(nodes).every(([node, count]) => now.get(workload)?.get(node) === count),
    );
  }
}
