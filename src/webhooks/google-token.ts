import { errors, jwtVerify } from 'jose';
import { type Expected, type Outside, Untrusted } from './source.ts';

/** The errors of jose that mean a bad token, rather than a failure to fetch Google's keys. */
const TOKEN_FAULTS = [
  errors.JWTClaimValidationFailed,
  errors.JWTExpired,
  errors.JWTInvalid,
  errors.JWSInvalid,
  errors.JWSSignatureVerificationFailed,
  errors.JWKSNoMatchingKey,
  errors.JOSEAlgNotAllowed,
  errors.JOSENotSupported,
];

/** Verifies a Pub/Sub push token: Google's signature, this endpoint's audience, and the expected service account. */
export async function checkGoogleToken(
  authorization: string | null,
  { audience, email }: Expected,
  { googleKeys, now }: Outside,
): Promise<void> {
  const [, token] = /^Bearer +(\S+)$/i.exec(authorization ?? '') ?? [];
  if (token === undefined)
    throw new Untrusted('the push request has no token: enable authentication on the subscription');
  if (!audience || !email) throw new Untrusted('the endpoint has no audience or service account configured');
  const verified = await jwtVerify(token, googleKeys, {
    issuer: ['https://accounts.google.com', 'accounts.google.com'],
    audience,
    algorithms: ['RS256'],
    requiredClaims: ['exp'],
    currentDate: new Date(now()),
  }).catch((error: unknown) => {
    if (TOKEN_FAULTS.some((fault) => error instanceof fault))
      throw new Untrusted('the push token is not valid');
    throw error;
  });
  const { email: sender, email_verified: isVerified } = verified.payload;
  if (sender !== email || isVerified !== true)
    throw new Untrusted('the push token belongs to a different service account');
}
