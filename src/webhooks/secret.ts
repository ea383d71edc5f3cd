import { sha256 } from '../model/canonical.ts';

/**
 * A delivery's secret: a bearer token, a basic authentication password, or `?secret=…` for sources that can send
 * neither.
 */
export function secretOf(authorization: string | null, inAddress: string | null): string {
  if (inAddress !== null) return inAddress;
  const [, scheme = '', value = ''] = /^(\w+) +(\S+)$/.exec(authorization ?? '') ?? [];
  if (scheme.toLowerCase() === 'bearer') return value;
  if (scheme.toLowerCase() !== 'basic') return '';
  const pair = decode(value);
  return pair.slice(pair.indexOf(':') + 1);
}

function decode(base64: string): string {
  try {
    return atob(base64);
  } catch {
    return '';
  }
}

/** Whether a secret has one of these SHA-256 digests, in constant time. */
export async function isOneOf(secret: string, hashes: readonly string[]): Promise<boolean> {
  const hash = await sha256(secret);
  let found = false;
  for (const each of hashes) {
    let difference = each.length ^ hash.length;
    for (let i = 0; i < hash.length; i++) difference |= each.charCodeAt(i) ^ hash.charCodeAt(i);
    found = difference === 0 || found;
  }
  return found;
}
