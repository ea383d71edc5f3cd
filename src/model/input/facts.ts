import { FACTS_MARK } from '../snapshot/with-facts.ts';
import type { ErrorList } from '../values/error-list.ts';
import { field } from './readable.ts';

/** Refuses a snapshot that had facts and has lost them, because its plan would lack their safeguards. */
export function droppedFacts(snapshot: unknown, errors: ErrorList): void {
  const warnings = field(snapshot, 'warnings');
  if (field(snapshot, 'facts') !== undefined || !Array.isArray(warnings)) return;
  if (!warnings.some((warning) => field(warning, 'code') === FACTS_MARK.code)) return;
  errors.add(
    ['facts'],
    'required',
    () =>
      "this snapshot has lost its facts, and the cluster's safeguards with them. A client that was generated for version 0.16 or earlier drops them. Generate it again from this server's OpenAPI document, or send the dump instead",
  );
}
