import { type Column, type SQL, sql } from 'drizzle-orm';
import { jsonNumber, jsonPair } from './dialect.ts';
import type { FormerSecret } from './schema/former-secrets.ts';

const DAY = 24 * 3600 * 1000;

/** The most rotated secrets that are kept during the day of overlap. */
const MAX_FORMER_SECRETS = 10;

/**
 * SQL for the former secrets after a rotation: `secret` for a day, and earlier ones until they expire. The
 * database computes it in the rotating statement, so that two concurrent rotations both give a valid secret.
 */
export function formerOnce(secret: Column, former: Column, now: number): SQL {
  return sql`(SELECT '[' || string_agg(each_one, ',') || ']' FROM (
    SELECT ${jsonPair({ secret, until: now + DAY })} AS each_one
    UNION ALL SELECT value FROM json_each(${former}) WHERE ${jsonNumber(sql`value`, '.until')} > ${now}
    LIMIT ${MAX_FORMER_SECRETS}) AS kept)`;
}

/** The currently valid secrets, the latest first. */
export function goodSecrets(secret: string, former: readonly FormerSecret[], now: number): string[] {
  return [secret, ...former.filter(({ until }) => until > now).map((each) => each.secret)];
}
