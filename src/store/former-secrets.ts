import { type Column, type SQL, sql } from 'drizzle-orm';
import type { FormerSecret } from './schema/former-secrets.ts';

const DAY = 24 * 3600 * 1000;

/** The most rotated secrets that are kept during the day of overlap. */
const MOST = 10;

/**
 * Those that are still good once `secret` is replaced: it, for a day, and the ones before it for the rest of theirs. The database puts
 * them together, in the statement that writes the next one: of two rotations at once, both give a secret that is good.
 */
export function formerOnce(secret: Column, former: Column, now: number): SQL {
  return sql`(SELECT json_group_array(json(each_one)) FROM (
    SELECT json_object('secret', ${secret}, 'until', ${now + DAY}) AS each_one
    UNION ALL SELECT value FROM json_each(${former}) WHERE value ->> 'until' > ${now}
    LIMIT ${MOST}))`;
}

/** The secrets that are good now, the latest first. */
export function goodSecrets(secret: string, former: readonly FormerSecret[], now: number): string[] {
  return [secret, ...former.filter(({ until }) => until > now).map((each) => each.secret)];
}
