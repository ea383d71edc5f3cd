export interface SerialQueue {
  <T>(task: () => Promise<T>): Promise<T>;
  /** Lets the next task start without waiting for earlier ones, which the runtime has killed. */
  reset(): void;
}

/**
 * A serial queue: a task starts when the previous one has settled. On Workers, `platform/solver-lock.ts` keeps
 * concurrent requests out of it.
 */
export function oneAtATime(): SerialQueue {
  let last: Promise<unknown> = Promise.resolve();
  const enqueue = <T>(task: () => Promise<T>): Promise<T> => {
    const result = last.then(task);
    last = result.catch(() => undefined);
    return result;
  };
  enqueue.reset = () => {
    last = Promise.resolve();
  };
  return enqueue;
}
