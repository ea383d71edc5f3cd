import { MIB, ReadError, TooLargeError } from '../../input/read-error.ts';
import { DUMP_COMMAND } from '../warnings.ts';
import { isTopOutput, metricsOfTop } from './pod-metrics.ts';

/** How output of `kubectl` that is meant for people starts. */
const FORMS: readonly (readonly [start: RegExp, command: string])[] = [
  [/^Name: {2,}\S+\r?\n(Namespace|Roles|Labels|Priority):/, 'kubectl describe'],
  [/^(NAMESPACE {2,})?NAME {2,}(STATUS|READY|DESIRED|AGE)\b/, 'kubectl get, as a table'],
];
/** Usage in forms that lack what planning needs. */
const OTHER_USAGE: readonly (readonly [start: RegExp, message: string])[] = [
  [/^NAME\s+CPU\(cores\)\s+CPU\(?%/, 'this is the usage of nodes, not of pods. Use: kubectl top pods -A'],
  [
    /^(NAMESPACE\s+)?NAME\s+MODE\s+CPU\b/,
    'this table of VPAs lacks their targets and containers. Use: kubectl get vpa -A -o json',
  ],
  [
    /^(Cluster,)?Namespace,Name,Pods,/,
    "this is KRR's CSV, which lacks its settings. Use: krr simple -q --use-oomkill-data -f json",
  ],
];
/** KRR prints this line after its logo, unless it runs with `-q` (robusta_krr/core/runner.py). */
export const KRR_BANNER = /^Running Robusta's KRR /m;
const HEAD_LENGTH = 4096;
const MAX_TABLE_LENGTH = 16 * MIB;

/**
 * Passes JSON and YAML through, and turns the table of `kubectl top pods` into JSON.
 * @throws ReadError for any other table or description, which lacks the rules that planning needs, and for KRR's output with its banner
 */
export async function* withoutTables(
  chunks: AsyncIterable<string> | Iterable<string>,
): AsyncGenerator<string> {
  let held = '';
  let form: 'objects' | 'usage' | undefined;
  for await (const chunk of chunks) {
    held += chunk;
    if (held.length >= HEAD_LENGTH) form ??= formOf(held);
    if (held.length > MAX_TABLE_LENGTH && form === 'usage')
      throw new TooLargeError(`a usage table is limited to ${MAX_TABLE_LENGTH / MIB} MiB`);
    if (form !== 'objects') continue;
    yield held;
    held = '';
  }
  yield (form ?? formOf(held)) === 'usage' ? JSON.stringify(metricsOfTop(held)) : held;
}

function formOf(head: string): 'objects' | 'usage' {
  // Pasted output often starts with its prompt and command.
  const start = head.slice(0, HEAD_LENGTH).replace(/^\s*(.*\bkubectl .*\r?\n)?/, '');
  if (isTopOutput(head.slice(0, HEAD_LENGTH))) return 'usage';
  const [, instead] = OTHER_USAGE.find(([form]) => form.test(start)) ?? [];
  if (instead) throw new ReadError(instead);
  if (KRR_BANNER.test(start) && !start.startsWith('{'))
    throw new ReadError(
      "KRR's banner and log come before its JSON. Run it quietly: krr simple -q --use-oomkill-data -f json > krr.json",
    );
  const [, command] = FORMS.find(([form]) => form.test(start)) ?? [];
  if (command === undefined) return 'objects';
  throw new ReadError(
    `this is the output of ${command}, which lacks the scheduling rules. Export your cluster with: ${DUMP_COMMAND} > dump.json`,
  );
}
