import { countLines } from '../../input/yaml.ts';

/**
 * The markers around the logs that `kubectl cluster-info dump` prints between its lists. A log need not end
 * with a newline.
 */
const MARKERS = {
  objects: /\n(==== START logs for |Cluster info dumped to )/,
  log: /==== END logs for /,
  restOfLine: /(?=\n)/,
};
const NEXT = { objects: 'log', log: 'restOfLine', restOfLine: 'objects' } as const;
const LONGEST_MARKER = 32;

/** Blanks the container logs of a `cluster-info dump`. Line numbers stay as they are. */
export async function* withoutContainerLogs(
  chunks: AsyncIterable<string> | Iterable<string>,
  onLog: () => void,
): AsyncGenerator<string> {
  let state: keyof typeof MARKERS = 'objects';
  let text = '';
  const take = (length: number): string => {
    const part = text.slice(0, length);
    text = text.slice(length);
    return state === 'objects' ? part : '\n'.repeat(countLines(part));
  };
  for await (const chunk of chunks) {
    text += chunk;
    for (let at = text.search(MARKERS[state]); at >= 0; at = text.search(MARKERS[state])) {
      yield take(at);
      state = NEXT[state];
      onLog();
    }
    yield take(Math.max(0, text.length - LONGEST_MARKER));
  }
  yield take(text.length);
}
