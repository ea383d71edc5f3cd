import { ReadError } from '../../input/read-error.ts';
import { DUMP_COMMAND } from '../warnings.ts';

/** How output of `kubectl` that is meant for people starts. */
const FORMS: readonly (readonly [start: RegExp, command: string])[] = [
  [/^Name: {2,}\S+\r?\n(Namespace|Roles|Labels|Priority):/, 'kubectl describe'],
  [/^(NAMESPACE {2,})?NAME {2,}(STATUS|READY|DESIRED|AGE)\b/, 'kubectl get, as a table'],
];
const HEAD_LENGTH = 600;

/** Passes text through, unless it is a description or table, which lacks the rules that planning needs. @throws ReadError */
export async function* refuseTables(
  chunks: AsyncIterable<string> | Iterable<string>,
): AsyncGenerator<string> {
  let head: string | undefined = '';
  for await (const chunk of chunks) {
    if (head === undefined) yield chunk;
    else head += chunk;
    if (head === undefined || head.length < HEAD_LENGTH) continue;
    yield checked(head);
    head = undefined;
  }
  if (head !== undefined) yield checked(head);
}

function checked(head: string): string {
  // Pasted output often starts with its prompt and command.
  const start = head.slice(0, HEAD_LENGTH).replace(/^\s*(.*\bkubectl .*\r?\n)?/, '');
  const [, command] = FORMS.find(([form]) => form.test(start)) ?? [];
  if (command === undefined) return head;
  throw new ReadError(
    `this is the output of ${command}, which lacks the scheduling rules. Take a dump with: ${DUMP_COMMAND} > dump.json`,
  );
}
