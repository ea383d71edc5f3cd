import { createRemoteJWKSet, customFetch } from 'jose';
import type { Outside } from './source.ts';

type Fetch = (url: string, init: RequestInit) => Promise<Response>;

const GOOGLE_KEYS = new URL('https://www.googleapis.com/oauth2/v3/certs');

/** Leaves time for the rest of a delivery, which sources allow at least five seconds. */
const TIMEOUT = 3000;

/** The size of the certificate cache. Amazon has one per region, and changes it about once a year. */
const MAX_CERTIFICATES = 50;

/** Network access for alert sources, with cached keys and certificates. */
export function openOutside(fetch: Fetch, now: () => number): Outside {
  const certificates = new Map<string, string>();

  /** No redirect is followed: it would lead off the host that was checked. */
  async function get(url: string): Promise<string> {
    const response = await fetch(url, { redirect: 'manual', signal: AbortSignal.timeout(TIMEOUT) });
    const text = await response.text();
    if (!response.ok) throw new Error(`status ${response.status}`);
    return text;
  }

  return {
    now,
    googleKeys: createRemoteJWKSet(GOOGLE_KEYS, { timeoutDuration: TIMEOUT, [customFetch]: fetch }),
    async certificate(url) {
      const known = certificates.get(url);
      if (known !== undefined) return known;
      const certificate = await get(url);
      if (certificates.size >= MAX_CERTIFICATES) certificates.clear();
      certificates.set(url, certificate);
      return certificate;
    },
    async visit(url) {
      await get(url);
    },
  };
}
