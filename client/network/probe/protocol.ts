import { createHmac, timingSafeEqual } from 'node:crypto';
import { Failure } from '../../terminal/failure.ts';

export const PROBE_PORT = 7480;
export const MAX_TEST_SECONDS = 10;
export const MAX_CLOCK_SKEW_MS = 300_000;
const MIN_TOKEN_LENGTH = 16;

export interface Peer {
  readonly name: string;
  readonly address: string;
}

export type Task =
  | { readonly action: 'ping'; readonly peer: Peer }
  | { readonly action: 'send'; readonly peer: Peer; readonly seconds: number }
  | { readonly action: 'receive' | 'release'; readonly test: string };

/** Valid once, on one node, around one time. */
export interface ProbeRequest {
  readonly id: string;
  readonly node: string;
  readonly time: number;
  readonly task: Task;
}

export interface ProbeReply {
  readonly value?: number;
  readonly error?: string;
}

/** The signature is in the body because the API server's proxy consumes the Authorization header. */
export interface Envelope {
  readonly payload: string;
  readonly signature: string;
}

/** @param purpose keeps a signature from being valid for another kind of message */
export function sign(token: string, purpose: string, data: string | Uint8Array): Buffer {
  return createHmac('sha256', token).update(`${purpose}\n`).update(data).digest();
}

export function seal(token: string, purpose: string, message: ProbeRequest | ProbeReply): Envelope {
  const payload = JSON.stringify(message);
  return { payload, signature: sign(token, purpose, payload).toString('hex') };
}

/** @returns undefined unless the signature is valid */
export function unseal<Message>(token: string, purpose: string, envelope: unknown): Message | undefined {
  const { payload, signature } = (envelope ?? {}) as Partial<Envelope>;
  if (typeof payload !== 'string' || typeof signature !== 'string' || !/^[\da-f]{64}$/.test(signature))
    return undefined;
  return timingSafeEqual(Buffer.from(signature, 'hex'), sign(token, purpose, payload))
    ? JSON.parse(payload)
    : undefined;
}

export function probeToken(text: string | undefined): string {
  const token = text?.trim() ?? '';
  if (token.length < MIN_TOKEN_LENGTH)
    throw new Failure(
      `set RESTOW_PROBE_TOKEN to the probes' secret, of at least ${MIN_TOKEN_LENGTH} characters`,
      2,
    );
  return token;
}
