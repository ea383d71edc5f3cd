import { once } from 'node:events';
import { deserialize, serialize } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { totalReplicas } from '../src/model/replicas/placement.ts';
import type { Snapshot } from '../src/model/snapshot.ts';
import type { Solver } from '../src/platform/solver.ts';
import { threadPath } from './resources.ts';

/** Calls a solver thread. Arguments and result stay serialized, so that the main thread only passes them on. */
export type Relay = (
  method: keyof Solver,
  args: Uint8Array,
  replicas: number,
  digest?: string,
) => Promise<Uint8Array>;

export function solverOver(relay: Relay): Solver {
  const call = async (method: keyof Solver, snapshot: Snapshot, args: unknown[], digest?: string) =>
    deserialize(await relay(method, serialize(args), totalReplicas(snapshot.workloads), digest));
  return {
    solve: (snapshot, options, digest) => call('solve', snapshot, [snapshot, options], digest),
    explain: (...args) => call('explain', args[0].snapshot, args),
    solveStep: (...args) => call('solveStep', args[0].snapshot, args),
  };
}

export interface SolverPool extends Solver {
  /** Calls with the same digest share one result. */
  relay: Relay;
  /** Ends all threads. Running calls never settle, as if the process had been killed. */
  close(): Promise<void>;
}

const MAX_SMALL_REPLICAS = 1_000;

/**
 * Solves on up to `size` threads, which start on demand. Further calls wait in order, but a small snapshot may take
 * one more thread, so that it never waits for large ones.
 */
export function createSolverPool(size: number): SolverPool {
  const threads = new Set<Worker>();
  const idle = new Set<Worker>();
  const waiting = new Set<{ isSmall: boolean; start: () => void }>();
  const solving = new Map<string, Promise<Uint8Array>>();
  const running = { all: 0, small: 0 };

  function startWaiting(): void {
    for (const next of waiting) {
      if (running.all >= size + Number(next.isSmall && running.small < size)) continue;
      running.all++;
      running.small += Number(next.isSmall);
      waiting.delete(next);
      next.start();
    }
  }

  function takeThread(): Worker {
    const [ready] = idle;
    if (idle.delete(ready)) return ready;
    const thread = new Worker(threadPath('solver-thread'), { execArgv: [] });
    threads.add(thread);
    return thread.on('error', () => {
      threads.delete(thread);
      idle.delete(thread);
    });
  }

  async function call(method: keyof Solver, args: Uint8Array, replicas: number): Promise<Uint8Array> {
    const isSmall = replicas <= MAX_SMALL_REPLICAS;
    await new Promise<void>((start) => {
      waiting.add({ isSmall, start });
      startWaiting();
    });
    try {
      const thread = takeThread();
      thread.postMessage({ method, args });
      // Rejects if the thread throws or runs out of memory.
      const [result] = await once(thread, 'message');
      idle.add(thread);
      return result;
    } finally {
      running.all--;
      running.small -= Number(isSmall);
      startWaiting();
    }
  }

  const relay: Relay = (method, args, replicas, digest = crypto.randomUUID()) => {
    const result = solving.get(digest) ?? call(method, args, replicas).finally(() => solving.delete(digest));
    solving.set(digest, result);
    return result;
  };

  return {
    ...solverOver(relay),
    relay,
    async close() {
      running.all = Infinity;
      await Promise.all([...threads].map((thread) => thread.terminate()));
    },
  };
}
