/** One emulator per interface. An abstract socket belongs to the network namespace, and vanishes with its process. */
import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { Failure } from '../../terminal/failure.ts';

const pathOf = (device: string): string => `\0restow-emulate-${device}`;

/** @param status the text for `readStatus` */
export async function lockInterface(device: string, status: () => string): Promise<Server> {
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .unref()
      .end(status()),
  );
  await once(server.listen(pathOf(device)), 'listening').catch((error) => {
    if (error.code !== 'EADDRINUSE') throw error;
    throw new Failure(
      `an emulation is running on ${device}. End it with: restow network clear --interface ${device}`,
    );
  });
  return server;
}

/** @returns undefined if no emulator answers */
export function readStatus(device: string): Promise<string | undefined> {
  return text(connect({ path: pathOf(device), signal: AbortSignal.timeout(5_000) })).catch(() => undefined);
}
