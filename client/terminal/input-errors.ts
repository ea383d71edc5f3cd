import { errorLine } from '../../src/model/input/error-list.ts';
import type { InputErrors } from '../../src/model/input-error.ts';
import { counted } from '../../src/model/values/counted.ts';

/** All errors of an input, each with its place. @param file where it came from */
export function errorText(file: string, { errors, total }: InputErrors): string {
  const lines = errors.map((error) => `  ${errorLine(error)} [${error.code}]`);
  const rest = total > errors.length ? [`  and ${total - errors.length} more`] : [];
  return [`${file}: ${counted(total, 'errors')}`, ...lines, ...rest].join('\n');
}

/** Errors in Kubernetes objects. Their messages name the object; its index in the merged list would mislead. */
export function objectErrorText(file: string, { errors, total }: InputErrors): string {
  const relative = errors.map(({ pointer, message, code }) => ({
    code,
    pointer: pointer.replace(/^\/objects(\/items\/\d+)?/, ''),
    message: message.replace(/^objects\S*: /, ''),
  }));
  return errorText(file, { errors: relative, total });
}
