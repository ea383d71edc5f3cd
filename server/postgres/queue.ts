/**
 * Job steps and cleanup on pg-boss. A job has at most one message, queued or active, and the replica that runs it
 * sends heartbeats. So a step of any length runs once. The store still knows what is due, and messages are hints.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { type Job, PgBoss } from 'pg-boss';
import { MAX_SMALL_BYTES } from '../../src/admission/load.ts';
import { delaySeconds } from '../../src/jobs/backoff.ts';
import { runStep } from '../../src/jobs/run-step.ts';
import { nextDue, recoverJob, requestBytes, type StepMessage, takeDue } from '../../src/store/due-jobs.ts';
import { jobById } from '../../src/store/jobs.ts';
import { openStore } from '../../src/store/tenant-store.ts';
import type { Scheduler, SchedulerParts } from '../scheduler.ts';
import { createPool, SILENCE_MS } from './connection.ts';
import { databaseError } from './d1.ts';
import { clearIdleLimits } from './limiter.ts';

interface Message extends StepMessage {
  /** Since when only replicas with another solver version have received it. */
  declinedAt?: number;
  /** How often another solver version has restarted the job. */
  takeovers?: number;
  /** The round in which the message runs. */
  round?: number;
}

const MAX_DISPATCHED = 100;
const POLL_S = 1;
/** The delay of a message that a replica of another solver version has declined. */
const DECLINED_S = 0.5;
/** Small jobs have their own queue, so that they never wait for the long step of a large one. */
const [SMALL, LARGE, CLEANUP] = ['small-steps', 'large-steps', 'cleanup'];

/**
 * Tenants take turns in rounds. A message's priority is minus its round, and its group is its tenant. It joins the
 * round that is under way, unless its tenant has a message there, and otherwise follows that tenant's last.
 */
const NEXT_ROUND = `
  SELECT greatest(
    coalesce(max(-priority) FILTER (WHERE state = 'active'), min(-priority) FILTER (WHERE start_after <= now())),
    max(1 - priority) FILTER (WHERE group_id = $2),
    $3::int
  ) AS round
  FROM restow_queue.job WHERE name = $1 AND state <= 'active'`;

/** @param takeoverMs how long a job waits for a replica of its own solver version. It doubles with each takeover. */
export function postgresScheduler(url: string, parts: SchedulerParts, takeoverMs = 30_000): Scheduler {
  const { runtime, concurrency, onFault, runLarge, log } = parts;
  const { runner } = runtime;
  const pool = createPool(url, 3);
  // pg-boss migrates its tables as it starts, which may take long.
  let timeoutMs = 24 * 3_600_000;
  const boss = new PgBoss({
    db: {
      executeSql: (text, values) => pool.query({ text, values, query_timeout: timeoutMs } as pg.QueryConfig),
    },
    schema: 'restow_queue',
    superviseIntervalSeconds: 5,
    monitorIntervalSeconds: 5,
    maintenanceIntervalSeconds: 600,
  }).on('error', (error) => onFault(databaseError(error)));
  const workers = new Map<string, string[]>();

  function notify(queue: string): void {
    for (const id of workers.get(queue) ?? []) boss.notifyWorker(id);
  }

  /** Messages that are sent at once would all get one round, so each waits for the one before, or for a poll's time. */
  let lastSend: Promise<unknown> = Promise.resolve();

  async function send(queue: string, message: Message, startAfter = 0, firstRound = 0): Promise<void> {
    const { tenant, job } = message;
    const sent = lastSend.then(async () => {
      const [{ round }] = (await pool.query(NEXT_ROUND, [queue, tenant, firstRound])).rows;
      const options = {
        singletonKey: `${tenant}/${job}`,
        startAfter,
        priority: -round,
        group: { id: tenant },
      };
      await boss.send(queue, { ...message, round }, options);
    });
    lastSend = Promise.race([sent.catch(() => undefined), sleep(1_000 * POLL_S, undefined, { ref: false })]);
    await sent.catch((error) => Promise.reject(databaseError(error)));
    if (startAfter === 0) notify(queue);
  }

  /** @returns the job's next message, with its delay in seconds */
  async function advance(queue: string, message: Message): Promise<[Message, number] | undefined> {
    const job = await jobById(openStore(runner.db, message.tenant), message.job);
    if (!job || job.wakeAt === null) return undefined;
    const { declinedAt = runner.now(), takeovers = 0, ...rest } = message;
    const restarts = job.step > 0 && job.solverVersion !== runner.solverVersion;
    if (restarts && runner.now() - declinedAt < takeoverMs * 2 ** takeovers)
      return [{ ...message, declinedAt }, DECLINED_S];
    // Nobody else holds the message, so whoever holds the lease is dead.
    if (job.leaseUntil > 0) await recoverJob(runner.db, message);
    const step = { ...rest, step: job.step };
    log({ level: 'info', request: `${job.id}/${job.step}`, tenant: message.tenant });
    const next = await (queue === LARGE && runLarge ? runLarge(step) : runStep(runner, step));
    await runtime.wakeEvents();
    return next && [{ ...next, takeovers: takeovers + Number(restarts) }, delaySeconds(next)];
  }

  async function handle([held]: Job<Message>[]): Promise<void> {
    const next = await advance(held.name, held.data).catch((error) => {
      onFault(error);
      throw error;
    });
    // The next message would be a duplicate while this one is active.
    await boss.complete(held.name, held);
    if (next) await send(held.name, ...next, (held.data.round ?? 0) + 1);
    else notify(held.name);
    // A worker that declined sits out its next poll, or it could always come just before the replica that is wanted.
    if (next?.[0].declinedAt !== undefined)
      await sleep(1000 * (POLL_S + DECLINED_S + Math.random()), undefined, { ref: false });
  }

  return {
    async wake() {
      const due = await nextDue(runner.db);
      if (due === null || due > runner.now()) return;
      for (const message of await takeDue(runner.db, runner.now(), MAX_DISPATCHED))
        await send((await requestBytes(runner.db, message)) > MAX_SMALL_BYTES ? LARGE : SMALL, message);
    },
    async start() {
      await boss.start();
      timeoutMs = SILENCE_MS;
      const common = { policy: 'exclusive', heartbeatSeconds: 10, deleteAfterSeconds: 60 };
      for (const queue of [SMALL, LARGE]) {
        await boss.createQueue(queue, {
          ...common,
          expireInSeconds: 12 * 3600,
          retryLimit: 100,
          retryDelay: 1,
        });
        const ids = Array.from({ length: concurrency }, () =>
          boss.work(queue, { pollingIntervalSeconds: POLL_S }, handle),
        );
        workers.set(queue, await Promise.all(ids));
      }
      await boss.createQueue(CLEANUP, { ...common, retryLimit: 0 });
      await boss.schedule(CLEANUP, '* * * * *');
      await boss.work(CLEANUP, { pollingIntervalSeconds: 10 }, async () => {
        await Promise.all([runtime.scheduled(), clearIdleLimits(pool)]).catch(onFault);
      });
    },
    async close() {
      // Running steps go back to the queue at once.
      await boss.stop({ graceful: false }).catch(onFault);
      await pool.end();
    },
  };
}
