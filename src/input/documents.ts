import { JsonSplitter } from './json-splitter.ts';
import { INPUT_LIMITS, MIB, ReadError, TooLargeError } from './read-error.ts';
import { parseYaml, takeFinishedYaml } from './yaml.ts';

/** Flow-style YAML also starts with a bracket, but its first key has no quotes. */
const JSON_START = /^\s*(\[[\s[]*(\{\s*)?|\{\s*)(["\]}\d-]|$)/;
const SNIFF_LENGTH = 1024;
/** Once YAML has outgrown one piece, it is parsed in parts of this length. */
const YAML_PIECE = MIB;

export interface DocumentOptions {
  /** Applied to each item of a JSON list as soon as it is parsed. */
  readonly mapItem?: (item: unknown) => unknown;
  /** Longest text that is parsed in one piece. */
  readonly maxCharacters?: number | undefined;
}

/** The JSON or YAML documents of a text. JSON is streamed, and so is YAML that is too long for one piece. @throws ReadError */
export async function* readDocuments(
  chunks: AsyncIterable<string> | Iterable<string>,
  { mapItem = (item) => item, maxCharacters = INPUT_LIMITS.documentCharacters }: DocumentOptions = {},
): AsyncGenerator<unknown> {
  const splitter = new JsonSplitter(mapItem, maxCharacters);
  let isJson: boolean | undefined;
  let text = '';
  let line = 1;
  for await (const chunk of chunks) {
    text += chunk;
    if (text.length >= SNIFF_LENGTH) isJson ??= JSON_START.test(text);
    if (isJson) {
      yield* splitter.push(text);
      text = '';
    } else if (text.length > Math.min(maxCharacters, YAML_PIECE)) {
      const taken =
        text.length > maxCharacters || line > 1 ? takeFinishedYaml(text, line, mapItem) : undefined;
      yield* taken?.documents ?? [];
      ({ rest: text, line } = taken ?? { rest: text, line });
      if (text.length > maxCharacters)
        throw new TooLargeError(`one YAML value exceeds ${maxCharacters / MIB} MiB: use -o json`);
    }
  }
  yield* (isJson ?? JSON_START.test(text)) ? splitter.push(text) : parseYaml(text, line);
  splitter.end();
}

/** The one JSON or YAML document of a text. @throws ReadError */
export function parseDocument(text: string): unknown {
  const documents = JSON_START.test(text) ? parseJsonDocuments(text) : parseYaml(text);
  if (documents.length > 1) throw new ReadError(`expected one document, found ${documents.length}`);
  return documents[0] ?? null;
}

function parseJsonDocuments(text: string): unknown[] {
  try {
    return [JSON.parse(text)];
  } catch {
    // The splitter names the line without quoting the text.
    const splitter = new JsonSplitter((item) => item);
    const documents = splitter.push(text);
    splitter.end();
    return documents;
  }
}
