/** The setting TRUSTED_ISSUERS: whose tokens the service accepts, and what they may do. */
import { z } from 'zod';
import { isLoopback } from '../../events/receiver.ts';
import { PlainName } from '../../model/values/names.ts';

const Text = z.string().min(1);
const Name = z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/, 'expected lowercase letters, digits and dashes');

const Pattern = Text.regex(/^[^*]*\*?$/, 'a * may only come last');

const Rule = z.strictObject({
  claims: z
    .record(z.string(), z.union([Pattern, z.boolean(), z.array(Pattern).min(1)]))
    .refine((claims) => Object.keys(claims).length > 0, 'expected at least one claim'),
  tenant: Name,
  scopes: z.array(z.enum(['read', 'plan', 'approve', 'execute', 'admin'])).min(1),
  deployments: z.array(PlainName).min(1).optional(),
});

const TrustedIssuer = z
  .strictObject({
    name: Name,
    issuer: Text,
    audience: Text,
    jwks: z.object({ keys: z.array(z.looseObject({ kty: z.enum(['RSA', 'EC', 'OKP']) })).min(1) }).optional(),
    nameClaim: Text.optional(),
    signIn: z
      .strictObject({
        clientSecret: Text.optional(),
        scope: Text.optional(),
        userInfo: z.boolean().optional(),
      })
      .optional(),
    rules: z.array(Rule).min(1),
  })
  .refine(({ issuer, jwks, signIn }) => (jwks && !signIn) || isSecure(issuer), {
    path: ['issuer'],
    error: 'expected an https URL',
  });
export type TrustedIssuer = z.infer<typeof TrustedIssuer>;

const TrustedIssuers = z
  .array(TrustedIssuer)
  .refine(
    (all) => new Set(all.map(({ name }) => name)).size === all.length,
    'two entries have the same name',
  );

export function isSecure(address: string): boolean {
  const url = URL.parse(address);
  return url?.protocol === 'https:' || (url?.protocol === 'http:' && isLoopback(url.hostname));
}

/**
 * @param setting JSON, or the parsed value, which Wrangler can pass
 * @throws RangeError that names the invalid field, but quotes no secret
 */
export function readTrustedIssuers(setting: unknown): TrustedIssuer[] {
  let value = setting ?? [];
  try {
    if (typeof value === 'string') value = JSON.parse(value.trim() || '[]');
  } catch {
    throw new RangeError('TRUSTED_ISSUERS: expected a JSON array.');
  }
  const { data, error } = TrustedIssuers.safeParse(value);
  if (data) return data;
  const [{ path, message }] = error.issues;
  throw new RangeError(`TRUSTED_ISSUERS${z.core.toDotPath(path)}: ${message}.`);
}

/** A token's claims, completed from UserInfo. Each source can verify only the address that it states itself. */
export function withUserInfo(
  token: Record<string, unknown>,
  userInfo: Record<string, unknown>,
): Record<string, unknown> {
  const email = token['email'] ?? userInfo['email'];
  const relevant = (claims: Record<string, unknown>): Record<string, unknown> => {
    const { email: stated, email_verified: _, xms_edov: __, ...others } = claims;
    return stated === email ? claims : others;
  };
  return { ...relevant(userInfo), ...relevant(token) };
}

/** The caller that verified claims stand for. Without a matching rule, it has only an ID. */
export function applyRules(
  { name, nameClaim, rules }: TrustedIssuer,
  { email, ...claims }: Record<string, unknown>,
): { id: string; access?: Omit<z.infer<typeof Rule>, 'claims'> } {
  // At some issuers, anybody can enter any address. Entra ID says in `xms_edov` that it is verified.
  if (String(claims['email_verified'] ?? claims['xms_edov']) === 'true') claims['email'] = email;
  const id = `${name}:${[claims[nameClaim ?? 'email'], claims['sub']].find((each) => each && typeof each === 'string')}`;
  const rule = rules.find((each) =>
    Object.entries(each.claims).every(([claim, wanted]) =>
      [wanted]
        .flat()
        .some((pattern) => [claimAt(claims, claim)].flat().some((value) => matches(pattern, value))),
    ),
  );
  if (!rule) return { id };
  const { tenant, scopes, deployments } = rule;
  return { id, access: { tenant, scopes: [...new Set(['read' as const, ...scopes])], deployments } };
}

/** A claim's name may itself have dots, as in `kubernetes.io.namespace`, so the longest name is tried first. */
function claimAt(claims: unknown, path: string): unknown {
  if (typeof claims !== 'object' || claims === null) return undefined;
  const [name, value] =
    Object.entries(claims)
      .filter(([key]) => path === key || path.startsWith(`${key}.`))
      .sort(([a], [b]) => b.length - a.length)[0] ?? [];
  return name === undefined || name === path ? value : claimAt(value, path.slice(name.length + 1));
}

function matches(pattern: string | boolean, value: unknown): boolean {
  if (typeof pattern === 'string' && pattern.endsWith('*'))
    return typeof value === 'string' && value.startsWith(pattern.slice(0, -1));
  return ['string', 'number', 'boolean'].includes(typeof value) && String(value) === String(pattern);
}
