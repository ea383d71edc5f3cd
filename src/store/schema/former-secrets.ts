import { text } from 'drizzle-orm/sqlite-core';

/** A rotated secret or its hash, with its expiry. */
export interface FormerSecret {
  secret: string;
  until: number;
}

export function formerSecrets() {
  return text('former_secrets', { mode: 'json' }).$type<FormerSecret[]>().notNull().default([]);
}
