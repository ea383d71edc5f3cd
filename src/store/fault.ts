import { DrizzleQueryError } from 'drizzle-orm';

/**
 * The database's own error message, or null for any other error. Drizzle's message is left out, because it quotes
 * the statement's parameters, which hold users' plans.
 */
export function databaseFault(error: unknown): string | null {
  if (error instanceof DrizzleQueryError) return error.cause?.message ?? 'unknown';
  if (error instanceof Error && error.message.startsWith('D1_')) return error.message;
  return null;
}

/** Whether the same statement may succeed later. */
export function isTransientFault(error: unknown): boolean {
  const fault = databaseFault(error);
  return fault !== null && !/too big|TOOBIG|constraint failed/.test(fault);
}
