import { INPUT_LIMITS, MIB, ReadError, TooLargeError } from './read-error.ts';

/** A web stream, a Node stream or any other source of chunks. */
export type Bytes = AsyncIterable<Uint8Array>;

/** The first `length` bytes or more (fewer if the input ends), and the whole input again. */
export async function peek(input: Bytes, length: number): Promise<[head: Uint8Array, all: Bytes]> {
  const iterator = input[Symbol.asyncIterator]();
  let head = new Uint8Array(0);
  while (head.length < length) {
    const next = await iterator.next();
    if (next.done) break;
    const longer = new Uint8Array(head.length + next.value.length);
    longer.set(head);
    longer.set(next.value, head.length);
    head = longer;
  }
  async function* all(): Bytes {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return [head, all()];
}

/** Counts bytes over all files of one input. */
export class ByteBudget {
  readonly #limit: number;
  #used = 0;

  constructor(limit: number = INPUT_LIMITS.bytes) {
    this.#limit = limit;
  }

  /** Refuses a declared size before any of it is read. */
  expect(bytes: number): void {
    if (this.#used + bytes > this.#limit)
      throw new TooLargeError(`the input exceeds the limit of ${this.#limit / MIB} MiB, uncompressed`);
  }

  async *count(input: Bytes): Bytes {
    for await (const chunk of input) {
      this.expect(chunk.length);
      this.#used += chunk.length;
      yield chunk;
    }
  }
}

/** Decompresses gzip and passes anything else through. */
export async function* decompressed(input: Bytes): Bytes {
  const [head, all] = await peek(input, 2);
  if (head[0] !== 0x1f || head[1] !== 0x8b) return yield* all;
  const iterator = all[Symbol.asyncIterator]();
  let packed = 0;
  let unpacked = 0;
  const source = new ReadableStream({
    async pull(controller) {
      const next = await iterator.next();
      if (next.done) return controller.close();
      packed += next.value.length;
      controller.enqueue(next.value);
    },
  });
  try {
    for await (const chunk of source.pipeThrough<Uint8Array>(new DecompressionStream('gzip'))) {
      unpacked += chunk.length;
      if (unpacked > 64 * MIB && unpacked > packed * INPUT_LIMITS.compressionRatio)
        throw new TooLargeError(`expands to more than ${INPUT_LIMITS.compressionRatio} times its size`);
      yield chunk;
    }
  } catch (error) {
    if (error instanceof ReadError) throw error;
    throw new ReadError('the gzip data is damaged or truncated', { cause: error });
  }
}

/** UTF-16 by its byte order mark, otherwise UTF-8. The decoder drops the mark. */
function decoderFor(head: Uint8Array): InstanceType<typeof TextDecoder> {
  if (head[0] === 0xff && head[1] === 0xfe) return new TextDecoder('utf-16le');
  if (head[0] === 0xfe && head[1] === 0xff) return new TextDecoder('utf-16be');
  if (head[0] === 0x50 && head[1] === 0x4b && head[2] === 3)
    throw new ReadError('is a ZIP archive or a spreadsheet: extract it, or save it as CSV');
  if (head.subarray(0, 16).includes(0))
    throw new ReadError('is not text: expected UTF-8, or UTF-16 with a byte order mark');
  return new TextDecoder();
}

export function decode(bytes: Uint8Array): string {
  return decoderFor(bytes).decode(bytes);
}

export async function* decodeStream(input: Bytes): AsyncGenerator<string> {
  const [head, all] = await peek(input, 16);
  const decoder = decoderFor(head);
  for await (const chunk of all) yield decoder.decode(chunk, { stream: true });
  yield decoder.decode();
}
