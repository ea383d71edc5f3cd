import { expect, test } from 'vitest';
import { isUnencryptedByDefault, withLibpqModes } from '../../server/postgres/connection.ts';
import { applyRules, readTrustedIssuers } from '../../src/api/auth/trust.ts';

const issuerWith = (claims: object) =>
  readTrustedIssuers([
    {
      name: 'a',
      issuer: 'https://id.example.com',
      audience: 'restow',
      rules: [{ claims, tenant: 'acme', scopes: ['plan'] }],
    },
  ])[0];

test.each([
  [{ 'realm_access.roles': 'platform' }, { realm_access: { roles: ['platform'] } }, true],
  [{ 'realm_access.roles': 'platform' }, { realm_access: { roles: ['guest'] } }, false],
  [{ 'kubernetes.io.namespace': 'restow' }, { 'kubernetes.io': { namespace: 'restow' } }, true],
  [{ 'https://example.com/team': 'shop' }, { 'https://example.com/team': 'shop' }, true],
  [{ email: 'ann@example.com' }, { email: 'ann@example.com', xms_edov: true }, true],
  [{ email: 'ann@example.com' }, { email: 'ann@example.com', email_verified: false, xms_edov: true }, false],
  [{ email: 'ann@example.com' }, { email: 'ann@example.com' }, false],
])('the rule %j and the claims %j give access: %s', (rule, claims, isGranted) => {
  expect(applyRules(issuerWith(rule), { sub: '1', ...claims }).access !== undefined).toBe(isGranted);
});

test('a * that is not last is refused at the start', () => {
  expect(() => issuerWith({ sub: 'repo:acme/*:ref:refs/heads/main' })).toThrow('may only come last');
});

test("sslmode has psql's meanings, and its absence is noticed", () => {
  const url = 'postgres://restow@db.example.com/restow';
  expect(withLibpqModes(`${url}?sslmode=require`)).toBe(`${url}?sslmode=require&uselibpqcompat=true`);
  expect(withLibpqModes(`${url}?sslmode=verify-full`)).toBe(`${url}?sslmode=verify-full`);
  const urls = [url, `${url}?sslmode=disable`, 'postgres://restow@127.0.0.1/restow'];
  expect(urls.map((each) => isUnencryptedByDefault(each, {}))).toEqual([true, false, false]);
});
