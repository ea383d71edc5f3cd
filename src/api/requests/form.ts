import {
  getMultipartBoundary,
  MaxPartsExceededError,
  MultipartParseError,
  parseMultipartStream,
} from '@remix-run/multipart-parser/future';
import { type Bytes, joined } from '../../input/bytes.ts';
import { ReadError } from '../../input/read-error.ts';
import { sha256 } from '../../model/canonical.ts';

const MAX_PARTS = 1_000;

/**
 * Passes on the parts of a multipart form as they arrive, so that none is held whole.
 * @param visit limits the size of a part
 * @throws ReadError
 */
export async function visitForm(
  contentType: string,
  body: Bytes,
  visit: (name: string, bytes: Bytes) => Promise<void>,
): Promise<void> {
  const damaged = new ReadError('the multipart form is damaged');
  const boundary = getMultipartBoundary(contentType);
  if (!boundary) throw damaged;
  const limits = { maxParts: MAX_PARTS, maxFileSize: Infinity, maxTotalSize: Infinity };
  try {
    for await (const part of parseMultipartStream(streamOf(body), { boundary, ...limits }))
      await visit(part.name ?? '', part);
  } catch (error) {
    if (error instanceof MaxPartsExceededError) throw new ReadError(`the form has over ${MAX_PARTS} parts`);
    throw error instanceof MultipartParseError ? damaged : error;
  }
}

/** The digest of a form's names and contents, without the boundary that clients draw anew. Undefined if it is damaged. */
export async function formDigest(contentType: string, body: Uint8Array): Promise<string | undefined> {
  const parts: string[] = [];
  async function* whole(): Bytes {
    yield body;
  }
  try {
    await visitForm(contentType, whole(), async (name, bytes) => {
      parts.push(name, await sha256(joined(await Array.fromAsync(bytes))));
    });
  } catch (error) {
    if (error instanceof ReadError) return undefined;
    throw error;
  }
  return sha256(JSON.stringify(parts));
}

function streamOf(bytes: Bytes): ReadableStream<Uint8Array> {
  const chunks = bytes[Symbol.asyncIterator]();
  return new ReadableStream({
    async pull(controller) {
      const { done, value } = await chunks.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: async () => void (await chunks.return?.()),
  });
}
