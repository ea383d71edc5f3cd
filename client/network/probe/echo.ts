/** Round trips over UDP, which unlike ICMP needs no privileges. A packet is a nonce and its signature. */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import { type Peer, sign } from './protocol.ts';

const NONCE_BYTES = 16;
const PACKET_BYTES = NONCE_BYTES + 32;
const SAMPLES = 11;
const MAX_LOST = 3;
const TIMEOUT_MS = 2_000;

async function bound(address: string, port: number): Promise<Socket> {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
  await once(socket.bind(port, address), 'listening');
  // A failed send counts as a lost packet.
  return socket.on('error', () => undefined);
}

export async function serveEcho(self: Peer, port: number, token: string): Promise<Socket> {
  const socket = await bound(self.address, port);
  return socket.on('message', (packet, sender) => {
    if (packet.length !== PACKET_BYTES || sender.port === 0) return;
    const nonce = packet.subarray(0, NONCE_BYTES);
    if (timingSafeEqual(packet.subarray(NONCE_BYTES), sign(token, `ping ${self.name}`, nonce)))
      socket.send(sign(token, 'pong', nonce), sender.port, sender.address);
  });
}

function exchange(socket: Socket, peer: Peer, port: number, token: string): Promise<number | undefined> {
  const nonce = randomBytes(NONCE_BYTES);
  // Signing the name keeps another node that took over the address from answering.
  const packet = Buffer.concat([nonce, sign(token, `ping ${peer.name}`, nonce)]);
  const expected = sign(token, 'pong', nonce);
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(undefined), TIMEOUT_MS);
    socket.removeAllListeners('message').on('message', (reply) => {
      if (!reply.equals(expected)) return;
      resolve(performance.now() - start);
      clearTimeout(timer);
    });
    const start = performance.now();
    socket.send(packet, port, peer.address);
  });
}

/** @returns the minimum in microseconds: on a busy node, the other samples include waiting for a CPU */
export async function roundTrip(self: Peer, peer: Peer, port: number, token: string): Promise<number> {
  const socket = await bound(self.address, 0);
  const times: number[] = [];
  let lost = 0;
  try {
    while (times.length < SAMPLES && lost < MAX_LOST) {
      const time = await exchange(socket, peer, port, token);
      if (time === undefined) lost++;
      else times.push(time);
    }
  } finally {
    socket.close();
  }
  if (times.length < lost)
    throw new Error(`${lost} of ${lost + times.length} packets to UDP port ${port} were lost`);
  return Math.ceil(1000 * Math.min(...times));
}
