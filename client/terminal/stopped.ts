/** npm, `timeout` and shells forward a signal that the process has already got. They do so within this time. */
const FORWARDED_MS = 500;

/**
 * Calls `stop` at the first signal that asks the process to end. A later SIGINT or SIGTERM ends it at once, and a
 * terminal that closes does not.
 * @returns a function that stops listening
 */
export function onStopSignal(stop: (signal: string) => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const allowExit = () => process.off('SIGINT', listener).off('SIGTERM', listener);
  const listener = (signal: string): void => {
    if (timer !== undefined) return;
    timer = setTimeout(allowExit, FORWARDED_MS);
    stop(signal);
  };
  process.on('SIGINT', listener).on('SIGTERM', listener).on('SIGHUP', listener);
  return () => {
    clearTimeout(timer);
    allowExit().off('SIGHUP', listener);
  };
}

/** A signal that aborts when the process is asked to stop. */
export function untilStopped(): AbortSignal {
  const end = new AbortController();
  onStopSignal(() => end.abort());
  return end.signal;
}
