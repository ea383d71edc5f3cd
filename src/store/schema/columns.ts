import type { AnySQLiteColumn, ForeignKeyBuilder } from 'drizzle-orm/sqlite-core';
import { foreignKey, integer, text } from 'drizzle-orm/sqlite-core';

/** The length of a compressed chunk's text. Null if the chunk is stored as it is. */
export function plainLength() {
  return integer('plain_length');
}

/** The names of the only deployments that a row covers. Null covers all. */
export function deploymentLimit() {
  return text('deployments', { mode: 'json' }).$type<readonly string[]>();
}

type Key = [tenant: AnySQLiteColumn, id: AnySQLiteColumn];

/** The foreign key of a row that is deleted with its owner. */
export function deletedWith(owner: Key, columns: Key): ForeignKeyBuilder {
  return foreignKey({ columns, foreignColumns: owner }).onDelete('cascade');
}
