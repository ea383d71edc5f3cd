import type { Server } from 'node:http';

/** A steady upload of the largest dump may take this long. Node's default is five minutes. */
export const UPLOAD_MS = 3_600_000;
/** A caller that sends nothing for this long, in its headers or its body, is taken to be gone. */
export const SILENCE_MS = 60_000;

/** TCP backs off for up to two minutes while the server does not read, so such a sender gets this many further periods. */
const PERIODS_AFTER_PAUSE = 2;

/** Answers 408 to a request whose body has stopped arriving. A request that waits for its answer may take any time. */
export function endSilentUploads(http: Server, silenceMs = SILENCE_MS): void {
  http.on('request', (request, response) => {
    const { socket } = request;
    let pausedAt = Infinity;
    let periodsLeft = 0;
    const onPause = (): void => {
      pausedAt = Math.min(pausedAt, performance.now());
    };
    const onResume = (): void => {
      if (performance.now() - pausedAt > silenceMs / 10) periodsLeft = PERIODS_AFTER_PAUSE;
      pausedAt = Infinity;
    };
    socket.on('pause', onPause).on('resume', onResume);
    response.once('close', () => socket.off('pause', onPause).off('resume', onResume));
    response.setTimeout(silenceMs, () => {
      if (request.complete) return;
      // The server itself has stopped reading, because the request waits for memory.
      if (socket.isPaused() || periodsLeft-- > 0) socket.setTimeout(silenceMs);
      else if (response.headersSent) socket.destroy();
      else
        socket.end('HTTP/1.1 408 Request Timeout\r\nConnection: close\r\nContent-Length: 0\r\n\r\n', () =>
          socket.destroy(),
        );
    });
  });
}
