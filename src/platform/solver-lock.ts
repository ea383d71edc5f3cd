const POLL_MS = 25;
const MAX_POLLS = 200;

/**
 * A lock that survives a killed holder. Cloudflare ends an invocation at a resource limit, keeps the isolate
 * and runs no `finally`, so a request must never await another request's promise. Waiters poll instead.
 *
 * A live solve does no I/O and blocks all timers. So a holder that outlasts five seconds of polls is dead,
 * however long solves take.
 *
 * @param recover discards what the dead holder left behind
 */
export function solverLock(recover: () => void): <T>(task: () => Promise<T>) => Promise<T> {
  let holder: symbol | undefined;
  return async (task) => {
    while (holder) {
      const seen = holder;
      for (let polls = 0; holder === seen && polls < MAX_POLLS; polls++)
        await new Promise((resolve) => setTimeout(resolve, POLL_MS));
      if (holder !== seen) continue;
      holder = undefined;
      recover();
    }
    const own = Symbol();
    holder = own;
    try {
      return await task();
    } finally {
      if (holder === own) holder = undefined;
    }
  };
}
