import { decodeStream, peek } from '../../src/input/bytes.ts';
import { ReadError, TooLargeError } from '../../src/input/read-error.ts';
import { isRecord, type JsonRecord } from '../../src/input/record.ts';
import { KINDS } from '../../src/kubernetes/input/kinds.ts';
import { ObjectSet } from '../../src/kubernetes/input/object-set.ts';
import { DUMP_COMMAND } from '../../src/kubernetes/warnings.ts';
import { Failure } from '../terminal/failure.ts';
import { failureIn, type InputFile, visitFiles } from './files.ts';

/** A dump's objects, or a document that is a snapshot or holds one. */
export type ClusterFiles = { objects: ObjectSet } | { document: JsonRecord };

const NEEDED_CONTENT = new RegExp(
  `kind"?: *"?(${Object.keys(KINDS).join('|')})(List)?\\b|^\\s*\\[\\s*\\{\\s*"metadata"`,
);

/** @param readText replaces the file system @throws Failure */
export async function readClusterFiles(
  paths: readonly string[],
  readText?: (file: string) => string,
): Promise<ClusterFiles> {
  const objects = new ObjectSet();
  const snapshots: JsonRecord[] = [];
  const readNamed = async (name: string, text: AsyncIterable<string> | string[]): Promise<void> => {
    const others = await objects.read(text, name).catch((error) => {
      throw failureIn(name, error);
    });
    if (!others.every(isSnapshot))
      throw new Failure(
        `${name}: neither Kubernetes objects ("kind" is missing) nor a snapshot ("nodes" is missing)`,
        2,
      );
    snapshots.push(...others);
  };
  if (readText) for (const path of paths) await readNamed(path, [readText(path)]);
  else
    await visitFiles(paths, (file) =>
      file.isMember ? readMember(objects, file) : readNamed(file.name, decodeStream(file.bytes)),
    );
  const title = paths.join(', ');
  if (snapshots.length + Math.min(objects.size, 1) > 1)
    throw new Failure(`${title}: a snapshot cannot be combined with other input`, 2);
  if (snapshots.length === 1) return { document: snapshots[0] };
  if (objects.size === 0)
    throw new Failure(`${title}: found no Nodes or Pods. Take a dump with:\n  ${DUMP_COMMAND}`, 2);
  return { objects };
}

function isSnapshot(document: unknown): document is JsonRecord {
  return isRecord(document) && ['snapshot', 'nodes', 'workloads'].some((key) => key in document);
}

/** Bundles hold all sorts of files. A broken one is an error only if it has objects that planning needs. */
async function readMember(objects: ObjectSet, { name, bytes }: InputFile): Promise<void> {
  const [head, all] = await peek(bytes, 4096);
  try {
    await objects.read(decodeStream(all), name);
  } catch (error) {
    if (!(error instanceof ReadError) || error instanceof TooLargeError) throw error;
    const start = new TextDecoder().decode(head).replaceAll('\0', '');
    if (NEEDED_CONTENT.test(start)) throw error;
    if (/\bmetadata"?:/.test(start)) objects.partial.add(`${name} was skipped (${error.message})`);
  }
}
