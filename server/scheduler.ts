import { faultOf } from '../src/api/http/observe.ts';
import type { Platform, Runtime } from '../src/platform/platform.ts';
import { jobQueue } from './job-queue.ts';
import type { RequestThreads } from './request-threads.ts';

/** Runs job steps and cleanup. */
export interface Scheduler {
  /** Starts the steps that are due. */
  wake(): Promise<void>;
  start(): Promise<void>;
  close(): Promise<void>;
}

export interface SchedulerParts extends Pick<Platform, 'log'> {
  runtime: Runtime;
  concurrency: number;
  /** Runs the steps of large jobs off the main thread. */
  runLarge?: RequestThreads['runStep'] | undefined;
  onFault(error: unknown): void;
}

const SCHEDULE_MS = 60_000;

/** For the only process of a database. */
export function localScheduler({ runtime, concurrency, runLarge, onFault, log }: SchedulerParts): Scheduler {
  const wake = jobQueue(runtime, concurrency, onFault, runLarge);
  let timer: ReturnType<typeof setInterval> | undefined;
  const scheduled = () =>
    runtime
      .scheduled()
      .catch((error) => timer && log({ level: 'error', request: 'scheduled', ...faultOf(error) }));
  return {
    wake: async () => wake(),
    async start() {
      timer = setInterval(scheduled, SCHEDULE_MS);
      void scheduled();
    },
    async close() {
      clearInterval(timer);
      timer = undefined;
    },
  };
}
