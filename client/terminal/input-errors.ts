import type { InputErrors } from '../../src/model/input-error.ts';
import { counted } from '../../src/model/values/counted.ts';
import { errorLine } from '../../src/model/values/error-list.ts';
import { Failure } from './failure.ts';

/** The fields of a price file, whose likely mistakes show only beside the cluster. */
const IN_PRICES = /^\/(prices|nodePrices|commitments|trafficPrices)\b/;

/** What to call the place that a JSON pointer names. */
type PlaceName = (pointer: string) => string;

/** The errors of a plan request. A command that knows where the options came from words them again. */
export class InvalidRequest extends Failure {
  readonly worded: (nameOf?: PlaceName) => string;

  constructor(worded: InvalidRequest['worded'], exitCode: 1 | 2 = 2) {
    super(worded(), exitCode);
    this.worded = worded;
  }
}

export function invalidRequest(errors: InputErrors): InvalidRequest {
  return new InvalidRequest((nameOf) => errorText('the request', errors, nameOf));
}

/** All errors of an input, each with its place. @param file where it came from */
export function errorText(file: string, { errors, total }: InputErrors, nameOf?: PlaceName): string {
  const lines = errors.map((error) => `  ${errorLine(error, nameOf?.(error.pointer))} [${error.code}]`);
  const rest = total > errors.length ? [`  and ${total - errors.length} more`] : [];
  return [`${file}: ${counted(total, 'errors')}`, ...lines, ...rest].join('\n');
}

/** Errors in Kubernetes objects. Their messages name the object; its index in the merged list would mislead. */
export function objectErrorText(file: string, errors: InputErrors, pricesFile = 'the prices'): string {
  const isOfPrices = errors.errors.every(({ pointer }) => IN_PRICES.test(pointer));
  return errorText(isOfPrices ? pricesFile : file, errors, (pointer) =>
    pointer.replace(/^\/objects(\/items\/\d+)?/, ''),
  );
}
