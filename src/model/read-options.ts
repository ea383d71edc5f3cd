import { inDocumentOrder } from './input/document-order.ts';
import { optionsErrors } from './input/options-errors.ts';
import type { InputErrors } from './input-error.ts';
import { withAlphaInObjective } from './options/alpha.ts';
import type { Options } from './options.ts';

/**
 * Validates options. The input itself is returned, not a copy.
 * @param at the input's JSON pointer within the request body, which prefixes all error pointers
 */
export function readOptions(input: unknown, at = ''): { options: Options } | InputErrors {
  const options = withAlphaInObjective(input) as Options;
  const errors = optionsErrors(options, []);
  return errors.total > 0 ? inDocumentOrder(input, at, [errors]) : { options };
}
