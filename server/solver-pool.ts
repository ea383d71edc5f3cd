import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Solver } from '../src/platform/solver.ts';
import { resourcePath } from './resources.ts';

export interface SolverPool extends Solver {
  /** Ends all threads. Running calls never settle, as if the process had been killed. */
  close(): Promise<void>;
}

/** Solves on up to `size` threads, which start on demand. Further calls wait in order. */
export function createSolverPool(size: number): SolverPool {
  const entry = resourcePath(import.meta.url.endsWith('.ts') ? 'solver-thread.ts' : 'solver-thread.mjs');
  const threads = new Set<Worker>();
  const idle = new Set<Worker>();
  const waiting: (() => void)[] = [];
  let free = size;

  function takeThread(): Worker {
    const [ready] = idle;
    if (idle.delete(ready)) return ready;
    const thread = new Worker(entry, { execArgv: [] });
    threads.add(thread);
    return thread.on('error', () => {
      threads.delete(thread);
      idle.delete(thread);
    });
  }

  async function call<Result>(method: keyof Solver, args: unknown[]): Promise<Result> {
    if (free > 0) free--;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      const thread = takeThread();
      thread.postMessage({ method, args });
      // Rejects if the thread throws or runs out of memory.
      const [result] = await once(thread, 'message');
      idle.add(thread);
      return result;
    } finally {
      const next = waiting.shift();
      if (next) next();
      else free++;
    }
  }

  return {
    solve: (...args) => call('solve', args),
    explain: (...args) => call('explain', args),
    solveStep: (...args) => call('solveStep', args),
    async close() {
      free = -Infinity;
      waiting.length = 0;
      await Promise.all([...threads].map((thread) => thread.terminate()));
    },
  };
}
