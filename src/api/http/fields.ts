import type { z } from '@hono/zod-openapi';
import { AMOUNT_RULES } from '../../model/input/amount-rules.ts';
import { inDocumentOrder } from '../../model/input/document-order.ts';
import { hasErrors } from '../../model/input/snapshot-errors.ts';
import { structureOf } from '../../model/input/structure.ts';
import type { InputErrors } from '../../model/input-error.ts';
import { ErrorList } from '../../model/values/error-list.ts';
import { withOptionsInFull } from '../../planning/settings/read.ts';

/** A reader for `readInput` that validates a body by its schema alone. It returns the fields or all errors. */
export function fieldsOf<Schema extends z.ZodObject | z.ZodDiscriminatedUnion>(
  schema: Schema,
): (value: unknown) => z.infer<Schema> | InputErrors {
  const check = structureOf(schema, AMOUNT_RULES);
  return (given) => {
    const full = withOptionsInFull(given);
    if ('errors' in full) return full;
    const { document: value } = full;
    const errors = new ErrorList();
    check(value, [], errors);
    return hasErrors([errors]) ? inDocumentOrder(value, '', [errors]) : (value as z.infer<Schema>);
  };
}
