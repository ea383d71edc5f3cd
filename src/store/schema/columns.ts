import { integer, text } from 'drizzle-orm/sqlite-core';

/** The length of a compressed chunk's text. Null if the chunk is stored as it is. */
export function plainLength() {
  return integer('plain_length');
}

/** The names of the only deployments that a row covers. Null covers all. */
export function deploymentLimit() {
  return text('deployments', { mode: 'json' }).$type<readonly string[]>();
}
