import { JsonSplitter } from '../../input/json-splitter.ts';
import { MIB, ReadError, TooLargeError } from '../../input/read-error.ts';
import { pruneWithin } from '../../kubernetes/input/prune.ts';
import {
  bodyDecoder,
  inTurns,
  MAX_BODY_BYTES,
  notJson,
  parseBody,
  requireJson,
  streamBytes,
} from '../http/body.ts';
import { RequestProblem } from '../http/problem.ts';

export const MAX_DUMP_BYTES = 2048 * MIB;
/** Node's heap is 1 GiB in a container of 2 GiB, the chart's limit. */
export const MAX_DUMP_MEMORY = 768 * MIB;

/** etcd stores at most 1.5 MiB per object. The rest is room for indentation. */
const MAX_OBJECT_CHARACTERS = 4 * MIB;

export const DUMP_ADVICE =
  'Convert the dump locally with "restow snapshot FILE -o json" and send the snapshot.';

/**
 * Parses a body with Kubernetes objects. Up to the usual size limit it gets the strict parser and its exact errors.
 * A larger one is parsed as it arrives, and each object is reduced to the fields that planning uses.
 * @param maxMemory bytes that the reduced objects may take
 */
export async function readDumpBody(request: Request, maxMemory = MAX_DUMP_MEMORY): Promise<unknown> {
  requireJson(request.headers);
  const splitter = new JsonSplitter(pruneWithin(maxMemory), MAX_OBJECT_CHARACTERS);
  const decode = bodyDecoder();
  const pending: string[] = [];
  const documents: unknown[] = [];
  let size = 0;
  try {
    for await (const bytes of inTurns(streamBytes(request, MAX_DUMP_BYTES, DUMP_ADVICE))) {
      size += bytes.byteLength;
      pending.push(decode(bytes, true));
      if (size <= MAX_BODY_BYTES) continue;
      for (const document of pending.splice(0).flatMap((text) => splitter.push(text)))
        if (documents.push(document) > 1) throw notJson('The body has more than one JSON value.');
    }
    decode(new Uint8Array(0));
    splitter.end();
  } catch (error) {
    if (error instanceof TooLargeError)
      throw new RequestProblem('body-too-large', `${error.message}. ${DUMP_ADVICE}`);
    throw error instanceof ReadError ? notJson(error.message) : error;
  }
  return size <= MAX_BODY_BYTES ? parseBody(pending.join('')) : documents[0];
}
