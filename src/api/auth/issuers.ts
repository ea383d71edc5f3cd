import * as jose from 'jose';
import * as oauth from 'oauth4webapi';
import type { Actor } from '../context.ts';
import { errorCode } from '../http/observe.ts';
import { RequestProblem } from '../http/problem.ts';
import type { Service } from '../service.ts';
import { applyRules, isSecure, type TrustedIssuer, withUserInfo } from './trust.ts';

const TIMEOUT_MS = 10_000;
const METADATA_MS = 3_600_000;
const CLOCK_TOLERANCE_S = 30;

interface Discovered {
  metadata: oauth.AuthorizationServer;
  keys: jose.JWTVerifyGetKey;
  until: number;
}

/** The check that a token failed: `token-` and a claim's name, `signature` or `malformed`. */
interface Refusal {
  refusal: string;
}

/** Verifies the tokens of trusted issuers, and caches their metadata and keys. */
export class Issuers {
  readonly #service: Pick<Service, 'issuers' | 'fetch' | 'now'>;
  readonly #discovered = new Map<string, Discovered>();

  constructor(service: Pick<Service, 'issuers' | 'fetch' | 'now'>) {
    this.#service = service;
  }

  /**
   * Several entries may have one issuer, as self-managed clusters do. The first that grants access decides.
   * @param userInfo further claims about the token's subject
   * @returns a refusal unless a trusted issuer signed the token for this service
   * @throws RequestProblem `forbidden` if no rule matches
   */
  async actorOf(
    token: string,
    entries = this.#service.issuers ?? [],
    userInfo?: Record<string, unknown>,
  ): Promise<Actor | Refusal> {
    const claimed = issuerOf(token);
    let refused: RequestProblem | undefined;
    let failed: Refusal = { refusal: claimed === undefined ? 'token-malformed' : 'token-iss' };
    for (const entry of entries.filter(({ issuer }) => issuer === claimed)) {
      const claims = await this.#verify(entry, token);
      if (typeof claims === 'string') {
        failed = { refusal: `token-${claims}` };
        continue;
      }
      const all = userInfo ? withUserInfo(claims, userInfo) : claims;
      const { id, access } = applyRules(entry, all);
      if (access) return { id, ...access, expiresAt: 1_000 * Number(claims.exp) };
      refused = new RequestProblem('forbidden', `No rule gives ${id.slice(0, 200)} access.`, {
        claims: Object.keys(all).sort().join(' ').slice(0, 1_000),
      });
    }
    if (refused) throw refused;
    return failed;
  }

  async discover(entry: TrustedIssuer): Promise<Discovered> {
    const { now, fetch } = this.#service;
    const known = this.#discovered.get(entry.issuer);
    if (known && known.until > now()) return known;
    try {
      const url = new URL(entry.issuer);
      const response = await oauth.discoveryRequest(url, this.requestOptions(entry));
      const metadata = await oauth.processDiscoveryResponse(url, response);
      const { jwks_uri: address = '' } = metadata;
      if (!isSecure(address)) throw new TypeError('jwks_uri is not an https URL');
      const keys = jose.createRemoteJWKSet(new URL(address), { [jose.customFetch]: fetch });
      const found = { metadata, keys, until: now() + METADATA_MS };
      this.#discovered.set(entry.issuer, found);
      return found;
    } catch (error) {
      throw unavailable(entry, error);
    }
  }

  requestOptions({ issuer }: TrustedIssuer): oauth.HttpRequestOptions<string, URLSearchParams | undefined> {
    return {
      [oauth.customFetch]: (url, init) => this.#service.fetch(url, init as RequestInit),
      // The setting allows plain HTTP only on loopback.
      [oauth.allowInsecureRequests]: issuer.startsWith('http:'),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    };
  }

  /** The token's claims, or the name of the check that failed. */
  async #verify(entry: TrustedIssuer, token: string): Promise<jose.JWTPayload | string> {
    const { issuer, audience, jwks } = entry;
    const remote: jose.JWTVerifyGetKey = async (...args) => {
      const { keys } = await this.discover(entry);
      return Promise.resolve(keys(...args)).catch((error) => {
        throw /^ERR_(JWKS_(NO|MULTIPLE)_MATCHING|JOSE_NOT_SUPPORTED)/.test(error.code)
          ? error
          : unavailable(entry, error);
      });
    };
    try {
      const { payload } = await jose.jwtVerify(token, jwks ? jose.createLocalJWKSet(jwks) : remote, {
        issuer,
        audience,
        requiredClaims: ['exp', 'sub'],
        currentDate: new Date(this.#service.now()),
        clockTolerance: CLOCK_TOLERANCE_S,
      });
      return typeof payload.sub === 'string' && payload.sub !== '' ? payload : 'sub';
    } catch (error) {
      if (error instanceof RequestProblem) throw error;
      const { JWTClaimValidationFailed, JWTExpired } = jose.errors;
      return error instanceof JWTClaimValidationFailed || error instanceof JWTExpired
        ? error.claim
        : 'signature';
    }
  }
}

function issuerOf(token: string): string | undefined {
  try {
    return jose.decodeJwt(token).iss;
  } catch {
    return undefined;
  }
}

export function unavailable({ name }: TrustedIssuer, error: unknown): RequestProblem {
  const message = error instanceof Error ? error.message.slice(0, 200) : 'unknown error';
  // The message of a failed fetch does not say that, for example, the certificate is not trusted.
  const code = errorCode(Object(error).cause);
  const cause = code ? `${message} (${code})` : message;
  return new RequestProblem('issuer-unavailable', `The issuer ${name} gave no usable answer: ${cause}.`);
}
