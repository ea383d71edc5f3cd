import { sha256 } from '../../model/canonical.ts';

/** A bearer key, as it is made once: `rsk_<id>_<secret>` with 128 and 256 random bits. */
export interface DrawnKey {
  id: string;
  key: string;
  /** The hash of the secret. The secret itself is never stored. */
  hash: string;
}

/** A new key, or with an id that key with a new secret. */
export async function drawKey(id = `key_${randomHex(16)}`): Promise<DrawnKey> {
  const secret = randomHex(32);
  return { id, key: `rsk_${id.slice(4)}_${secret}`, hash: await sha256(secret) };
}

const KEY = /^rsk_([0-9a-f]{32})_([0-9a-f]{64})$/;

/** Id and hashed secret of what looks like a key. */
export async function readKey(text: string): Promise<{ id: string; hash: string } | null> {
  const [, id, secret] = KEY.exec(text) ?? [];
  return id === undefined || secret === undefined ? null : { id: `key_${id}`, hash: await sha256(secret) };
}

export function randomHex(bytes: number): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(bytes)), (byte) =>
    byte.toString(16).padStart(2, '0'),
  ).join('');
}
